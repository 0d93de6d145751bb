/* Only in a lesson: the picture of the cluster.  It is drawn in the pixels of the screen around it.  Where a node
 * stands depends on the room and on who takes part, and never on the step. */

/** @typedef {Point & {width: number, height: number, round: number}} Box  its point is its middle */
/** @typedef {{width: number, height: number, centre: Point, radius: number, stretch: number, ring: Box[],
 *     corners: Box[], ways: Map<string, Point[]>}} StagePlan  the ring is `stretch` times as wide as high */
/** @typedef {{flight: Flight, way: Point[], at: Point, words: string, isLost: boolean}} Arrow  `at` its envelope */

const LINE_HEIGHT = 19, CLIENT_HEIGHT = 48, CLIENT_GAP = 20, STAGE_MARGIN = 8, SMALL_NODE = 20;
const WAY_POINTS = 96, WAY_ASIDE = 8, WAY_LEAST = 44, WAY_CLEARANCE = 13, ENVELOPE = 28, CUT_LINKS_MAX = 10;
const LABEL_HEIGHT = 22, LABEL_REACH = 150, LABEL_GRID = 6, LABEL_NEAR = 24, LABEL_LETTERS = 32;
const STRETCHES = [1.6, 1.5, 1.4, 1.3, 1.2, 1.1, 1, 0.9, 0.8];

const CROSS = "M-7,-7 l14,14 m0,-14 l-14,14";

const stageMembers = ringNodesAt(IN_RING, RING_MEMBERS_MAX);
const stageClients = [...nodes.keys()].filter((node) => data.places[node] === OUTSIDE);
const ruler = /** @type {CanvasRenderingContext2D} */ (document.createElement("canvas").getContext("2d"));

/** @param {string} text @param {boolean} [isBold] */
function textWidth(text, isBold = false) {
    ruler.font = `${isBold ? "bold " : ""}16px ${getComputedStyle(document.body).fontFamily}`;
    return ruler.measureText(text).width;
}

/** The first of the texts that fits, or else the beginning of the last.
 * @param {string[]} texts @param {number} width @param {boolean} [isBold] */
function fitting(texts, width, isBold = false) {
    let text = texts.find((one) => textWidth(one, isBold) <= width) ?? texts[texts.length - 1];
    while (text.length > 2 && textWidth(text, isBold) > width) text = `${text.slice(0, -2)}…`;
    return text;
}

/* ---- where the nodes stand ---- */

/** From a point to the rim of a box; less than 0 inside.
 * @param {Point} point @param {Box} box */
const distanceTo = ({x, y}, box) =>
    Math.hypot(Math.max(Math.abs(x - box.x) - box.width / 2 + box.round, 0),
               Math.max(Math.abs(y - box.y) - box.height / 2 + box.round, 0)) - box.round;

/** @param {Box} a @param {Box} b @param {number} gap */
const areApart = (a, b, gap) =>
    2 * (Math.abs(a.x - b.x) - gap) >= a.width + b.width || 2 * (Math.abs(a.y - b.y) - gap) >= a.height + b.height;

/** A long name widens its node, and so do any words that it will have.
 * @param {number} node @param {boolean} isBrief */
function neededWidth(node, isBrief) {
    const {times, all} = nodeLabels[node];
    const roles = [...beliefs[node * FIELDS + LOOK].times, ...times]
        .map((time) => roleWordings(node, time).slice(-1)[0]);
    const said = all.flatMap(({role, detail, isBlocked: isWaiting, stalledUntil}) =>
        [...isBrief ? [detail[1]] : [role[0], detail[0]], isWaiting && "blocked", stalledUntil > 0 && "disk stalled"]);
    const clock = ownClock(node, end) === "" ? [] : ["clock 00.000"];
    return Math.max(textWidth(nodes[node].name, true),
                    ...[...new Set([...roles, ...said, ...clock])].map((one) => textWidth(one || "")));
}

/** The largest ring of such nodes that fits between the corners, or null.  It is stretched to the stage.
 * @param {StagePlan} plan @param {number} half  of a node's height @param {boolean} isBrief @returns {?StagePlan} */
function fitRing(plan, half, isBrief) {
    const count = stageMembers.length, first = count === 2 ? Math.PI : -Math.PI / 2;
    const angles = stageMembers.map((_, at) => first + 2 * Math.PI * at / count);
    const ups = angles.map(Math.sin), top = Math.min(...ups), bottom = Math.max(...ups);
    const sizes = stageMembers.map((node) => ({
        width: half === SMALL_NODE ? 2 * half : Math.min(Math.max(2 * half, neededWidth(node, isBrief) + 12), 180),
        height: 2 * half, round: Math.min(half, 26)}));
    const hasRoom = (/** @type {Box} */ box) =>
        Math.abs(2 * box.x - plan.width) + box.width + 2 * STAGE_MARGIN <= plan.width
        && Math.abs(2 * box.y - plan.height) + box.height + 2 * STAGE_MARGIN <= plan.height
        && plan.corners.every((corner) => areApart(box, corner, CLIENT_GAP));
    const gap = isBrief ? half / 4 : ENVELOPE, stretches = STRETCHES.filter((one) => one >= 1 || isBrief);
    for (let radius = count === 1 ? 0 : Math.min(plan.width, plan.height) / 2; radius >= 0; radius -= 4) {
        const centre = {x: plan.width / 2, y: plan.height / 2 - radius * (top + bottom) / 2};
        for (const stretch of count < 3 || centre.y + radius < plan.height ? stretches : []) {
            const ring = angles.map((angle, at) => ({x: centre.x + stretch * radius * Math.cos(angle),
                                                     y: centre.y + radius * Math.sin(angle), ...sizes[at]}));
            const fits = half === SMALL_NODE
                || ring.every((box, at) => ring.slice(0, at).every((other) => areApart(box, other, gap)));
            if (fits && 2 * stretch * radius <= plan.width && ring.every(hasRoom)) {
                return {...plan, centre, radius, stretch, ring};
            }
        }
    }
    return null;
}

let stagePlan = /** @type {?StagePlan} */ (null);

/** @param {number} width @param {number} height @returns {StagePlan} */
function planStage(width, height) {
    const size = {width: width >= 520 ? 152 : 112, height: CLIENT_HEIGHT, round: 8};
    const corners = [[-1, -1], [1, -1], [-1, 1], [1, 1]].slice(0, stageClients.length).map(([right, down]) => ({
        x: width / 2 + right * ((width - size.width) / 2 - STAGE_MARGIN),
        y: height / 2 + down * ((height - size.height) / 2 - STAGE_MARGIN), ...size}));
    const empty = {width, height, centre: {x: width / 2, y: height / 2}, radius: 0, stretch: 1, ring: [], corners,
                   ways: new Map()};
    const wide = width >= 480 ? fitRing(empty, 46, false) ?? fitRing(empty, 40, false) : null;
    return wide ?? fitRing(empty, 40, true) ?? fitRing(empty, SMALL_NODE, true) ?? empty;
}

let cornerClients = stageClients.slice(0, 4);

/** Of more clients than corners, those of the nearest steps are shown.  One that stays keeps its corner.
 * @param {number} step */
function seatClients(step) {
    const told = [...lesson.steps.keys()].sort((a, b) => Math.abs(a - step) - Math.abs(b - step))
        .flatMap((at) => lesson.steps[at].nodes).filter((node) => data.places[node] === OUTSIDE);
    const wanted = [...new Set([...told, ...cornerClients])].slice(0, cornerClients.length);
    const coming = wanted.filter((node) => !cornerClients.includes(node));
    cornerClients = cornerClients.map((node) => wanted.includes(node) ? node : coming.shift() ?? node);
}

/** @param {StagePlan} plan @param {number} node @returns {Box | undefined} */
const boxOf = (plan, node) => plan.ring[stageMembers.indexOf(node)] ?? plan.corners[cornerClients.indexOf(node)];

/* ---- the ways between them ---- */

/** @param {Point[]} way */
const lengthOf = (way) => way.slice(1).reduce((sum, {x, y}, at) => sum + Math.hypot(x - way[at].x, y - way[at].y), 0);

/** @param {Box} a @param {Box} b @param {number} aside @param {number} bend  of its middle, to the right */
function curve(a, b, aside, bend) {
    const length = Math.hypot(b.x - a.x, b.y - a.y), right = {x: (a.y - b.y) / length, y: (b.x - a.x) / length};
    return Array.from({length: WAY_POINTS + 1}, (_, at) => {
        const part = at / WAY_POINTS, {x, y} = pointBetween(a, b, part), off = aside + 4 * part * (1 - part) * bend;
        return {x: x + right.x * off, y: y + right.y * off};
    }).filter((point) => distanceTo(point, a) > 2 && distanceTo(point, b) > 2);
}

/** A way is straight if that is clear and long enough for an envelope.  Otherwise it bends as little as it must.
 * @param {StagePlan} plan @param {number} from @param {number} to @param {number} aside @returns {Point[]} */
function wayBetween(plan, from, to, aside) {
    const all = [...plan.ring, ...plan.corners], a = boxOf(plan, from), b = boxOf(plan, to);
    if (!a || !b) return [];
    const key = [all.indexOf(a), all.indexOf(b), aside].join();
    if (!plan.ways.has(key)) {
        const others = all.filter((box) => box !== a && box !== b);
        const isClear = (/** @type {Point} */ point) => others.every((box) => distanceTo(point, box) > WAY_CLEARANCE)
            && Math.min(point.x, point.y, plan.width - point.x, plan.height - point.y) > WAY_CLEARANCE;
        const bends = Array.from({length: 41}, (_, at) => 10 * Math.ceil(at / 2) * (at % 2 === 1 ? 1 : -1));
        const bend = bends.find((one) => {
            const way = curve(a, b, aside, one);
            return lengthOf(way) >= WAY_LEAST && way.every(isClear);
        });
        plan.ways.set(key, curve(a, b, aside, bend ?? 0));
    }
    return plan.ways.get(key) ?? [];
}

/** @param {Point[]} way @param {number} part */
function pointOn(way, part) {
    const at = Math.min(Math.max(part, 0), 1) * (way.length - 1);
    return pointBetween(way[Math.floor(at)], way[Math.ceil(at)], at % 1);
}

/** @param {Point[]} way @param {string} look */
const pathOf = (way, look) =>
    shape("path", {class: look, d: `M${way.map(({x, y}) => `${x.toFixed(1)},${y.toFixed(1)}`).join(" ")}`});

/** Puts a sign on the way, and turns it in that direction.
 * @param {Point[]} way @param {number} part */
function placeOn(way, part) {
    const {x, y} = pointOn(way, part), [from, to] = [part - 0.05, part + 0.05].map((near) => pointOn(way, near));
    return `translate(${x} ${y}) rotate(${Math.atan2(to.y - from.y, to.x - from.x) * 180 / Math.PI})`;
}

/* ---- nodes and cuts ---- */

/** @param {number} node @param {Box} box @param {number} time @returns {[string, string][]} texts and their classes */
function nodeLines(node, box, time) {
    const {name} = nodes[node], sign = ringSigns[lookAt(node, time)] ?? "", room = box.width - 10;
    const wordings = roleWordings(node, time), fitted = fitting([name], room, true);
    if (box.height === 2 * SMALL_NODE) return [[ringInitials(stageMembers, node), "ring-name"]];
    if (data.places[node] === OUTSIDE) {
        return [[fitting([`${sign} ${name}`.trim(), name], room, true), "ring-name"],
                [fitting(wordings, room), "role"]];
    }
    const obstacle = obstacleOf(node, time), details = detailWordings(node, time);
    /** @type {[string, string][]} */
    const more = [];
    if (obstacle !== "") more.push([fitting([obstacle, obstacle.split(",")[0]], room), "obstacle"]);
    if (details.length > 0) more.push([fitting(details, room), ""]);
    return [[fitted, "ring-name"],
            [fitting(wordings.flatMap((role) => [`${sign} ${role}`.trim(), role]), room), "role"],
            ...more.slice(0, Math.floor(box.height / (LINE_HEIGHT + 3)) - 2)];
}

/** A timeout thickens the rim clockwise.
 * @param {number} node @param {Box} box @param {number} time */
function drawStageNode(node, box, time) {
    /** @param {string} look @param {number} grown */
    const rim = (look, grown) => shape("rect", {
        class: look, x: -box.width / 2 - grown, y: -box.height / 2 - grown, width: box.width + 2 * grown,
        height: box.height + 2 * grown, rx: box.round + grown, pathLength: 100});
    const timer = timerAt(node, time), lines = nodeLines(node, box, time);
    const kind = data.places[node] === OUTSIDE ? "is-client" : "is-member";
    const drawn = shape("g", {class: `ring-node ${kind} is-${lookAt(node, time) || "usual"}`,
                              transform: `translate(${box.x} ${box.y})`},
        shape("title", {}, `${nodes[node].name}: ${nodeFacts(node, time)}`), rim("halo", 5), rim("body", 0),
        ...lines.map(([text, look], at) =>
            shape("text", {class: look, y: 5.5 + LINE_HEIGHT * (at - (lines.length - 1) / 2)}, text)));
    if (timer) {
        const arc = rim(timer.part < 1 ? "timer" : "timer is-over", 0);
        arc.style.setProperty("--run", String(100 * timer.part));
        drawn.append(arc);
    }
    ringSubjects.set(drawn, node);
    return drawn;
}

/** A wall runs from the centre between two neighbours that are on different sides of a partition.
 * @param {StagePlan} plan @param {number[]} sides @returns {Point[][]} */
function stageWalls({ring, centre, radius, stretch, height}, sides) {
    return ring.filter((_, at) => sides[at] !== sides[(at + 1) % sides.length]).map(({x, y}) => {
        const angle = Math.atan2(y - centre.y, (x - centre.x) / stretch) + Math.PI / ring.length;
        const reach = Math.min(radius, ring.length === 2 ? height / 2 - STAGE_MARGIN : Infinity);
        const outer = {x: centre.x + stretch * reach * Math.cos(angle), y: centre.y + reach * Math.sin(angle)};
        return Array.from({length: WAY_POINTS / 2 + 1}, (_, at) => pointBetween(centre, outer, 2 * at / WAY_POINTS))
            .filter((point) => point.y < height - STAGE_MARGIN);
    });
}

/** The connections of clients, and the cuts that no wall shows.
 * @param {StagePlan} plan @param {number[]} sides @param {number} time */
function stageLinks(plan, sides, time) {
    const isStopped = (/** @type {number} */ a, /** @type {number} */ b) => isBlocked(a, b, faultTime(time));
    const isCut = (/** @type {number[]} */ [a, b]) => isStopped(a, b) || isStopped(b, a);
    const inner = stageMembers.flatMap((a, at) =>
        stageMembers.filter((_, other) => other > at && sides[other] === sides[at]).map((b) => [a, b])).filter(isCut);
    const outer = cornerClients.map((node) => [node, serverOf(node, time)]).filter(([, server]) => server >= 0);
    return [...inner.length <= CUT_LINKS_MAX ? inner : [], ...outer].map((pair) => {
        const [a, b] = isCut(pair) && !isStopped(pair[0], pair[1]) ? [pair[1], pair[0]] : pair;
        return {way: wayBetween(plan, a, b, 0), isCut: isCut(pair), isOneWay: isCut(pair) && !isStopped(b, a),
                isLost: labelAt(pair[0], time).hasLostConnection};
    }).filter(({way}) => way.length > 1);
}

/** @param {ReturnType<typeof stageLinks>[0]} link */
const drawLink = ({way, isCut, isOneWay, isLost}) => !isCut && !isLost ? pathOf(way, "ring-connection")
    : shape("g", {class: "ring-cut"}, pathOf(way, "ring-severed"), shape("path", {
        d: isCut ? cutSign(isOneWay) : CROSS, transform: placeOn(way, 0.5)}));

/* ---- messages ---- */

/** Envelopes that stand still keep apart, so that each can be chosen.  One moves along its way, or else beside it.
 * @param {Point[]} way @param {number} wanted @param {number} last @param {Point[]} taken */
function placeEnvelope(way, wanted, last, taken) {
    const along = [0, -1, 1, -2, 2, -3, 3, -4, -5, -6].map((by) => wanted + by / 8)
        .filter((part) => part === wanted || (part >= 1 - last && part <= last)).map((part) => pointOn(way, part));
    const beside = [[0, -1], [0, 1], [-1, 0], [1, 0]].map(([right, down]) =>
        ({x: along[0].x + right * ENVELOPE * 0.7, y: along[0].y + down * ENVELOPE * 0.7}));
    return [...along, ...beside].find(({x, y}) => taken.every((other) =>
        Math.abs(x - other.x) >= ENVELOPE * 0.7 || Math.abs(y - other.y) >= ENVELOPE * 0.55)) ?? along[0];
}

const delayFaults = rows.filter(({kind, label}) => kind === FAULT && label.startsWith("delay "));

/** Why a message stands still.  One that waits for a connection or a retransmission gets no word.
 * @param {Row} row @param {number} time */
function holdUpOf(row, time) {
    if (isBlocked(row.from, row.to, faultTime(time))) return " (cut off)";
    const isDelayed = delayFaults.some(({time: since, label}) => since >= row.time && since <= faultTime(time)
        && label.split(" -> ").every((side, at) => side.split(" ").includes(nodes[at ? row.to : row.from].name)));
    return isDelayed ? " (delayed)" : "";
}

/** A message stops at a cut, or else just before a receiver that does not run.
 * @param {StagePlan} plan @param {Point[][]} walls @param {number} time @returns {Arrow[]} */
function stageArrows(plan, walls, time) {
    /** @type {Point[]} */
    const taken = [];
    return flightsAt(time).flatMap((flight) => {
        const {row} = flight, whole = wayBetween(plan, row.from, row.to, WAY_ASIDE);
        if (whole.length < 2) return [];
        const waits = !isBlocked(row.from, row.to, time) && ["paused", "down"].includes(lookAt(row.to, time));
        const ends = walls.map((wall) => wall[wall.length - 1]);
        const stop = waits ? 0.9 : partBeforeWall([whole[0], whole[whole.length - 1]], plan.centre, ends) - 0.05;
        const flown = partFlown(flight, stop, time), isStopped = flight.isHeld && flown === stop;
        const isLost = isStopped && flight.arrives === Infinity && faultTime(time) >= flight.sent;
        const way = isLost ? whole.slice(0, Math.max(Math.ceil(stop * whole.length), 2)) : whole;
        const last = Math.max(1 - ENVELOPE / lengthOf(way), 0.5), wanted = isLost ? 1 : Math.min(flown, last);
        const at = placeEnvelope(way, wanted, last, player.isPlaying ? [] : taken);
        taken.push(at);
        const words = ringCut(row.label, LABEL_LETTERS) + (isLost ? " (lost)" : isStopped ? holdUpOf(row, time) : "");
        return [{flight, way, at, words, isLost}];
    });
}

/** Offsets from a point, the nearest first.  A label stands further from its arrow only if it must. */
const labelOffsets = Array.from({length: (2 * LABEL_REACH / LABEL_GRID + 1) ** 2}, (_, at) => {
    const side = 2 * LABEL_REACH / LABEL_GRID + 1;
    return {x: at % side * LABEL_GRID - LABEL_REACH, y: Math.floor(at / side) * LABEL_GRID - LABEL_REACH};
}).sort((a, b) => Math.hypot(a.x / 2, a.y) - Math.hypot(b.x / 2, b.y));
const labelPlaces = [LABEL_NEAR, 2.5 * LABEL_NEAR].flatMap((near) => labelOffsets.map((offset) => ({...offset, near})));

const labelled = {key: "", /** @type {Map<string, Box>} */ places: new Map()};

/** Each kind of message gets one label, at the nearest free place beside one of its arrows, if there is any.
 * @param {StagePlan} plan @param {Arrow[]} arrows @param {Point[][]} lines  the other ones */
function placeLabels(plan, arrows, lines) {
    const envelopes = player.isPlaying ? [] : arrows.map(({at}) => at);
    const key = JSON.stringify([arrows.map(({words, way}) => [words, way[0], way.length]), envelopes,
                                lines.map((way) => way[0]), plan.width]);
    if (key === labelled.key) return labelled.places;
    const boxes = [...plan.ring, ...plan.corners], thin = lines.flat();
    const travelled = [...envelopes, ...arrows.flatMap(({way}) => way)];
    /** @param {Box} box @param {Point[]} points @param {number} wide @param {number} high */
    const avoids = (box, points, wide, high) => points.every(({x, y}) =>
        Math.abs(x - box.x) > box.width / 2 + wide || Math.abs(y - box.y) > box.height / 2 + high);
    const isFree = (/** @type {Box} */ box) => Math.abs(box.x - plan.width / 2) + box.width / 2 < plan.width / 2
        && Math.abs(box.y - plan.height / 2) + box.height / 2 < plan.height / 2
        && boxes.every((other) => areApart(box, other, 4)) && avoids(box, travelled, 14, 11) && avoids(box, thin, 6, 6);
    Object.assign(labelled, {key, places: new Map()});
    for (const words of new Set(arrows.map((arrow) => arrow.words))) {
        const size = {width: textWidth(words, true) + 12, height: LABEL_HEIGHT, round: 0};
        const own = arrows.filter((arrow) => arrow.words === words).slice(0, 4).map(({way}) => way);
        for (const {x, y, near} of labelPlaces) {
            const place = own.map((way) => ({x: pointOn(way, 0.5).x + x, y: pointOn(way, 0.5).y + y, ...size}))
                .find((box, at) => isFree(box) && !avoids(box, own[at], near, near));
            if (place) {
                labelled.places.set(words, place);
                boxes.push(place);
                break;
            }
        }
    }
    return labelled.places;
}

/** @param {Arrow} arrow */
const arrowLook = ({flight, isLost}) => `is-${isLost ? "lost" : flight.row.look}`;

/** @param {Arrow} arrow */
function drawStageArrow(arrow) {
    const {flight, way, at: {x, y}, isLost} = arrow;
    const drawn = shape("g", {class: `ring-message ${arrowLook(arrow)}`}, shape("title", {}, describe(flight.row)),
        pathOf(way, "ring-grip"), pathOf(way, "ring-trail"),
        ...isLost ? [] : [shape("path", {class: "tip", d: "M0,0 l-11,-5.5 v11 z", transform: placeOn(way, 1)})],
        shape("g", {class: "packet", transform: `translate(${x} ${y})`},
              shape("rect", {x: -12, y: -9, width: 24, height: 18, rx: 3}),
              shape("path", {d: isLost ? CROSS : "M-8,-4 l8,6 l8,-6"})));
    ringSubjects.set(drawn, flight.row);
    return drawn;
}

/** @param {string} words @param {Box} box @param {Arrow} arrow */
const drawLabel = (words, {x, y, width, height}, arrow) => shape("g", {class: `ring-label ${arrowLook(arrow)}`},
    shape("rect", {x: x - width / 2, y: y - height / 2, width, height, rx: 6}), shape("text", {x, y: y + 5.5}, words));

/* ---- the picture ---- */

const stageCaption = element("p", {id: "caption"});

/** The line under the picture names the messages that have no room for a label, or else the rule of an
 * election, or else the timeouts on the rims.
 * @param {Arrow[]} unlabelled @param {number} time */
function captionOf(unlabelled, time) {
    const isAboutMessages = unlabelled.length > 0;
    if (!isAboutMessages && stageMembers.some((node) => ["voting", "quorum"].includes(lookAt(node, time)))) {
        return "A candidate wins by its epoch, then its zxid, then its id.";
    }
    const facts = isAboutMessages ? unlabelled.map(({flight, words}) => ({node: flight.row.from, words}))
        : [...stageMembers, ...cornerClients].map((node) => ({node, words: timerAt(node, time)?.words}));
    const parts = [...new Set(facts.map(({words}) => words))].filter(Boolean).map((words) => {
        const who = sortedOnce(facts.filter((fact) => fact.words === words).map(({node}) => node));
        return `${words} ${isAboutMessages ? "from" : "at"} ${who.length > 3 ? `${who.length} nodes` : ringNames(who)}`;
    });
    return parts.length === 0 ? "" : `${isAboutMessages ? "Also" : "Thick rim"}: ${parts.join("; ")}`;
}

/** @param {number} time @param {number} step */
function drawStage(time, step) {
    const {clientWidth: width, clientHeight: height} = ringStage;
    if (stagePlan?.width !== width || stagePlan.height !== height) stagePlan = planStage(width, height);
    if (stageClients.length > cornerClients.length) seatClients(step);
    const plan = stagePlan, sides = ringSides(stageMembers, faultTime(time)), walls = stageWalls(plan, sides);
    const links = stageLinks(plan, sides, time), arrows = stageArrows(plan, walls, time);
    const places = placeLabels(plan, arrows, [...walls, ...links.map(({way}) => way)]);
    ringDrawing.replaceChildren(
        shape("ellipse", {class: "disc", cx: plan.centre.x, cy: plan.centre.y, rx: plan.stretch * plan.radius,
                          ry: plan.ring.length > 2 ? plan.radius : 0}),
        ...walls.map((wall) => pathOf(wall, "ring-wall")), ...links.map(drawLink),
        ...[...stageMembers, ...cornerClients].flatMap((node) => {
            const box = boxOf(plan, node);
            return box ? [drawStageNode(node, box, time)] : [];
        }),
        ...arrows.map(drawStageArrow),
        ...[...places].map(([words, box]) => drawLabel(words, box, arrows.filter((one) => one.words === words)[0])));
    const unlabelled = arrows.filter(({words}) => !places.has(words));
    const hidesCuts = unlabelled.length === 0 && walls.length === 0 && !links.some(({isCut}) => isCut);
    const cutWords = describeCuts(faultTime(time));
    stageCaption.textContent = stageCaption.title = (hidesCuts && cutWords) || captionOf(unlabelled, time);
    ringDrawing.setAttribute("aria-label", `The cluster. ${cutWords}`);
}
