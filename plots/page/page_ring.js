/* The cluster as a ring: nodes with their roles, messages in flight, and cuts.  page_play.js moves it. */

/** @typedef {{x: number, y: number}} Point */
/** @typedef {Point & {width: number, height: number, isCard: boolean}} Seat */
/** @typedef {{width: number, height: number, centre: Point, radius: Point, members: number[], angles: number[], seats: Map<number, Seat>}} RingPlan */

const IN_RING = 0, OUTSIDE = 1;
const RING_MEMBERS_MAX = 24, RING_LABELS_MAX = 10, RING_LINKS_MAX = 12;
const CARD_HEIGHT = 62, DISC = 32, LETTER = 6.7;
/** @type {Record<string, string>} */
const ringSigns = {leads: "★", holds: "⚑", uncertain: "?", prepared: "◐", committed: "✓", aborted: "✗", paused: "❚❚", down: "†",
                   precommitted: "◐", preaborted: "◑"};

/** @type {WeakMap<Element, number | Row>} the node or the message that an element shows */
const ringSubjects = new WeakMap();

/** @param {number} place @param {number} most @returns {number[]} as many of the nodes there as fit, preferring those that matter */
function ringNodesAt(place, most) {
    const all = nodes.map((_, node) => node).filter((node) => data.places[node] === place);
    const wanted = new Set([...data.matter.filter((/** @type {number} */ node) => all.includes(node)), ...all]);
    return [...wanted].slice(0, most).sort((a, b) => a - b);
}

/** For each member, the first member that it can exchange messages with in some direction, also by way of others.
 * @param {number[]} members @param {number} time @returns {number[]} */
function ringSides(members, time) {
    const sides = members.map(() => -1);
    /** @param {number} at @param {number} side */
    const spread = (at, side) => {
        sides[at] = side;
        members.forEach((other, next) => {
            if (sides[next] < 0 && !(isBlocked(members[at], other, time) && isBlocked(other, members[at], time))) spread(next, side);
        });
    };
    members.forEach((_, at) => sides[at] < 0 && spread(at, at));
    return sides;
}

/** Nodes keep their seats.  The sides of the last partition before the violation sit together, so that one line cuts them. */
const ringMembers = (() => {
    const members = ringNodesAt(IN_RING, RING_MEMBERS_MAX);
    const earlier = cutTimes.filter((time) => time <= data.opens).slice(-20).reverse();
    const sides = earlier.map((time) => ringSides(members, time)).find((found) => found.some((side) => side > 0)) || members.map(() => 0);
    return [...members].sort((a, b) => sides[members.indexOf(a)] - sides[members.indexOf(b)]);
})();

/* ---- where the nodes sit ------------------------------------------------------------------------------------------- */

/** @param {number} width @param {number} height @returns {RingPlan} */
function planRing(width, height) {
    const isWide = width >= 700;
    const room = isWide ? height - 30 : width;
    const clients = ringNodesAt(OUTSIDE, Math.floor(room / (DISC + 12)));
    const count = ringMembers.length;
    const left = isWide && clients.length > 0 ? 190 : 0, below = !isWide && clients.length > 0 ? CARD_HEIGHT + 26 : 0;
    const centre = {x: (left + width) / 2, y: (height - below + 22) / 2};
    const angles = ringMembers.map((_, at) => (count === 2 ? Math.PI : -Math.PI / 2) + 2 * Math.PI * at / count);
    /** @param {number} wide @param {number} high @param {number} margin */
    const arrange = (wide, high, margin) => {
        const y = centre.y - 26 - high / 2 - margin / 2;
        const radius = {x: Math.min(width - centre.x - wide / 2 - 4 - margin, Math.max(1.5 * y, 240)), y};
        const seats = angles.map((angle) => ({x: centre.x + radius.x * Math.cos(angle), y: centre.y + y * Math.sin(angle), width: wide, height: high, isCard: wide > DISC}));
        const fits = seats.every((seat, at) => seats.slice(0, at).every((other) => Math.abs(seat.x - other.x) > wide + 14 || Math.abs(seat.y - other.y) > high + 10));
        return {radius, seats, fits};
    };
    const cards = [Math.min(150, width / 3.3), 104].map((wide) => arrange(wide, CARD_HEIGHT, 0)).find((arranged) => arranged.fits);
    const {radius, seats} = cards || arrange(DISC, DISC, 20);
    /** @type {RingPlan} */
    const plan = {width, height, centre, radius, members: ringMembers, angles, seats: new Map(seats.map((seat, at) => [ringMembers[at], seat]))};
    const share = room / clients.length;
    const isCard = share >= (isWide ? CARD_HEIGHT + 6 : 88);
    const size = isCard ? {width: isWide ? 150 : Math.min(share - 8, 150), height: CARD_HEIGHT, isCard} : {width: DISC, height: DISC, isCard};
    clients.forEach((node, at) => plan.seats.set(node, isWide ? {x: 84, y: 30 + share * (at + 0.5), ...size} : {x: share * (at + 0.5), y: height - CARD_HEIGHT / 2 - 8, ...size}));
    return plan;
}

/** @param {Point} from @param {Point} to @param {number} part @returns {Point} */
const pointBetween = (from, to, part) => ({x: from.x + (to.x - from.x) * part, y: from.y + (to.y - from.y) * part});

/** @param {Point} from @param {Point} to @param {string} look */
const ringLine = (from, to, look) => shape("line", {x1: from.x, y1: from.y, x2: to.x, y2: to.y, class: look});

/** The way from the edge of one seat to the edge of another.
 * @param {RingPlan} plan @param {number} from @param {number} to @param {number} aside  to the right, so that opposite ways do not overlap
 * @returns {Point[] | null} */
function ringWay(plan, from, to, aside) {
    const a = plan.seats.get(from), b = plan.seats.get(to);
    if (!a || !b) return null;
    const dx = b.x - a.x, dy = b.y - a.y, length = Math.hypot(dx, dy);
    /** @param {Seat} seat */
    const inside = (seat) => Math.min((seat.width / 2 + 2) / Math.abs(dx), (seat.height / 2 + 2) / Math.abs(dy));
    return [inside(a), 1 - inside(b)].map((part) => ({x: a.x + dx * part - dy / length * aside, y: a.y + dy * part + dx / length * aside}));
}

/* ---- nodes --------------------------------------------------------------------------------------------------------- */

/** @param {string} text @param {number} most  letters @returns {string} */
const ringCut = (text, most) => text.length <= most ? text : text.slice(0, most - 1) + "…";

/** @param {string} text @param {number} most  letters in a line @param {number} count  of lines @returns {string[]} */
function ringLines(text, most, count) {
    const lines = [""];
    for (const word of text.split(/ (?!\d{1,4}\b)/)) {
        const last = lines[lines.length - 1];
        if (last !== "" && last.length + word.length >= most && lines.length < count) lines.push(word); else lines[lines.length - 1] = `${last} ${word}`.trim();
    }
    return lines.filter((line) => line !== "").map((line) => ringCut(line, most));
}

/** @param {number} node @param {number} time @param {string} [token] */
function ringRole(node, time, token) {
    const waits = belief(node, LOOK, time) === "down" ? "" : belief(node, HOLDS, time);
    const call = spansOf(node, WAITS, time)[0];
    return [roleWithTerm(node, time, token), waits].filter((part) => part !== "").join("; ") || (call ? `waits for ${call.text}` : "");
}

/** @param {number} node @param {number} time @returns {string[]} its own value and clock, where those matter */
const ringOwn = (node, time) => [ownValue(node, time), ownClock(node, time)].filter((line) => line !== "");

/** @param {number} node @param {number} time */
const ringWords = (node, time) =>
    `${nodes[node].name}: ${[ringRole(node, time) || "runs", ...ringOwn(node, time)].join("; ")}`;

/** "server-12" is 12, or s12 among nodes of other roles.
 * @param {number[]} members @param {number} node */
function ringInitials(members, node) {
    /** @param {number} of */
    const parts = (of) => /^(.+)-(\d+)$/.exec(nodes[of].name);
    const own = parts(node);
    if (!own) return nodes[node].name.slice(0, 3);
    return members.includes(node) && members.every((other) => parts(other)?.[1] === own[1]) ? own[2] : own[1][0] + own[2];
}

/** @param {RingPlan} plan @param {number} node @param {Seat} seat @param {number} time */
function drawRingNode(plan, node, seat, time) {
    const look = belief(node, LOOK, time), sign = ringSigns[look] || "";
    const role = ringRole(node, time);
    const drawn = shape("g", {class: `ring-node is-${look || "usual"}`, transform: `translate(${seat.x} ${seat.y})`}, shape("title", {}, ringWords(node, time)));
    ringSubjects.set(drawn, node);
    if (!seat.isCard) {
        drawn.append(shape("circle", {r: DISC / 2}), shape("text", {y: 5, class: "ring-name"}, ringInitials(plan.members, node)));
        const away = Math.atan2(seat.y - plan.centre.y, seat.x - plan.centre.x);
        drawn.append(shape("text", {x: 28 * Math.cos(away), y: 26 * Math.sin(away) + 5, class: "ring-name"}, sign));
        return drawn;
    }
    const most = Math.floor((seat.width - 6) / LETTER);
    /* A value that is too long loses the beginning of its name. */
    const own = ringOwn(node, time).map((line) => line.length <= most ? line : "…" + line.slice(1 - most));
    const lines = [...ringLines(role, most, 3 - own.length), ...own];
    const height = lines.length > 2 ? seat.height + 10 : seat.height, top = -7 * lines.length + 4;
    drawn.append(shape("rect", {x: -seat.width / 2, y: -height / 2, width: seat.width, height, rx: data.places[node] === OUTSIDE ? 2 : 16}),
        shape("text", {y: top, class: "ring-name"}, ringCut(`${sign} ${nodes[node].name}`.trim(), most - 1)),
        ...lines.map((line, at) => shape("text", {y: top + 15 + 14 * at, class: own.includes(line) ? "ring-own" : ""},
            line)));
    return drawn;
}

/* ---- cuts ---------------------------------------------------------------------------------------------------------- */

/** A wall runs from the centre between neighbours that are on different sides of a partition.
 * @param {RingPlan} plan @param {number[]} sides @returns {Point[]} the outer ends */
function ringWalls(plan, sides) {
    return plan.angles.filter((_, at) => sides[at] !== sides[(at + 1) % sides.length]).map((angle) => {
        const between = angle + Math.PI / sides.length, beyond = 1 + 24 / plan.radius.y;
        return {x: Math.min(Math.max(plan.centre.x + beyond * plan.radius.x * Math.cos(between), 10), plan.width - 10), y: plan.centre.y + beyond * plan.radius.y * Math.sin(between)};
    });
}

/** The part of a way after which it meets the first wall; a half if it meets none.
 * @param {Point[]} way @param {Point} centre @param {Point[]} walls */
function partBeforeWall([from, to], centre, walls) {
    const parts = walls.flatMap((wall) => {
        const [wayX, wayY, wallX, wallY, offX, offY] = [to.x - from.x, to.y - from.y, wall.x - centre.x, wall.y - centre.y, centre.x - from.x, centre.y - from.y];
        const cross = wayX * wallY - wayY * wallX;
        const part = (offX * wallY - offY * wallX) / cross, along = (offX * wayY - offY * wayX) / cross;
        return part > 0 && part < 1 && along >= 0 && along <= 1 ? [part] : [];
    });
    return parts.length > 0 ? Math.min(...parts) : 0.5;
}

/** On a working connection, the mark would seem to cut that one.
 * @param {RingPlan} plan @param {Point} from @param {Point} to @param {Point[][]} connections */
function placeCutMark(plan, from, to, connections) {
    const choices = [0.5, 0.4, 0.6, 0.3, 0.7, 0.2, 0.8].map((part) => pointBetween(from, to, part)), room = 14;
    return choices.find(({x, y}) => connections.every(([a, b]) =>
        Math.abs((b.x - a.x) * (y - a.y) - (b.y - a.y) * (x - a.x)) > room * Math.hypot(b.x - a.x, b.y - a.y))
        && [...plan.seats.values()].every((seat) =>
            Math.abs(x - seat.x) > seat.width / 2 + room || Math.abs(y - seat.y) > seat.height / 2 + room))
        || choices[0];
}

/** Cuts that no wall shows: partial and one-way ones, and those of clients.  Too many of a kind are told only in words.
 * @param {RingPlan} plan @param {number[]} sides @param {Point[][]} connections @param {number} time */
function drawCutLinks(plan, sides, connections, time) {
    const seated = [...plan.seats.keys()];
    const pairs = seated.flatMap((a) => seated.filter((b) => isBlocked(a, b, time) && (a < b || !isBlocked(b, a, time))).map((b) => [a, b]));
    /** @param {number} node */
    const sideOf = (node) => sides[plan.members.indexOf(node)];
    const inner = pairs.filter(([a, b]) => sideOf(a) !== undefined && sideOf(a) === sideOf(b));
    const outer = pairs.filter(([a, b]) => (sideOf(a) === undefined || sideOf(b) === undefined) && ringTalks.has(`${Math.min(a, b)} ${Math.max(a, b)}`));
    return [...inner.length <= 2 * RING_LINKS_MAX ? inner : [], ...outer.length <= RING_LINKS_MAX ? outer : []].map(([a, b]) => {
        const [from, to] = /** @type {Point[]} */ (ringWay(plan, a, b, 0));
        const middle = placeCutMark(plan, from, to, connections), isOneWay = !isBlocked(b, a, time);
        const turn = Math.atan2(to.y - from.y, to.x - from.x) * 180 / Math.PI;
        return shape("g", {class: isOneWay ? "ring-cut is-one-way" : "ring-cut"}, ringLine(from, isOneWay ? middle : to, "ring-severed"),
            shape("path", {d: cutSign(isOneWay), transform: `translate(${middle.x} ${middle.y}) rotate(${turn})`}));
    });
}

/** @param {boolean} isOneWay */
const cutSign = (isOneWay) => isOneWay ? "M0,-11 v22 M-13,-7 l10,7 l-10,7" : "M-3,-11 v22 M3,-11 v22";

/** The pairs of nodes that exchange any message. */
const ringTalks = new Set(flights.map(({row}) => `${Math.min(row.from, row.to)} ${Math.max(row.from, row.to)}`));

/** @param {number[]} group */
const ringNames = (group) => group.slice(0, 12).map((node) => nodes[node].name).join(", ") + (group.length > 12 ? ` and ${group.length - 12} more` : "");

/** Groups the senders by their receivers.
 * @param {(from: number, to: number) => boolean} isCut @returns {number[][][]} pairs of senders and receivers */
function groupsOfCuts(isCut) {
    const all = [...nodes.keys()];
    /** @type {Map<string, number[][]>} */
    const found = new Map();
    for (const from of all) {
        const receivers = all.filter((to) => isCut(from, to)), key = receivers.join();
        if (receivers.length > 0) found.set(key, [[...found.get(key)?.[0] || [], from], receivers]);
    }
    return [...found.values()];
}

/** @param {number} time @returns {string} */
function describeCuts(time) {
    const blocked = cuts[countUntil(cutTimes, time) - 1]?.blocked || [];
    if (blocked[0] === "") return "This report leaves out which links are cut at this time.";
    if (blocked.every((digits) => /^0*$/.test(digits))) return "";
    const told = new Set();
    const mutual = groupsOfCuts((from, to) => isBlocked(from, to, time) && isBlocked(to, from, time)).sort((a, b) => b[1].length - a[1].length).flatMap(([senders, receivers]) => {
        const untold = receivers.filter((to) => !told.has(to));
        senders.forEach((from) => told.add(from));
        return untold.length > 0 ? [`✂ Cut: ${ringNames(senders)} | ${ringNames(untold)}.`] : [];
    });
    const oneWay = groupsOfCuts((from, to) => isBlocked(from, to, time) && !isBlocked(to, from, time));
    return [...mutual, ...oneWay.map(([senders, receivers]) => `✂ One way: nothing gets from ${ringNames(senders)} to ${ringNames(receivers)}.`)].join(" ");
}

/* ---- messages ------------------------------------------------------------------------------------------------------ */

/** The latest message on each way that is in flight, unless a catch-up stands for those behind it.
 * A lost one stays where it ended for a moment, or as long as the cut.
 * @param {number} time @returns {Flight[]} */
function flightsAt(time) {
    /** @type {Map<string, Flight>} */
    const found = new Map();
    const named = new Set(player.namedRows());
    for (const flight of flights) {
        if (flight.sent > time) break;
        const {from, to} = flight.row;
        const first = found.get(`${from} ${to}`);
        if (first?.row.isCatchUp && (first.sent === flight.sent || named.has(first.row))) continue;
        if (named.has(flight.row)) found.set(`${from} ${to}`, flight);
        if (flight.arrives < time || (flight.isRoutine && player.isPlaying && !flight.isHeld)) continue;
        const isOver = flight.arrives === Infinity && time > flight.sent + 2 * usualFlight
            && !(isBlocked(from, to, time) && countUntil(cutTimes, time) === countUntil(cutTimes, flight.sent + usualFlight));
        if (!isOver) found.set(`${from} ${to}`, flight);
    }
    return [...found.values()];
}

/** The part of its way that a message has covered.  It is `stop` while the message is held there, and once it is lost.
 * @param {Flight} flight @param {number} stop @param {number} time */
function partFlown({sent, arrives, isHeld}, stop, time) {
    const isMoving = player.isPlaying && !prefersStill();
    const start = isMoving ? 0.08 : 0.5; /* a still picture has to show where it goes */
    if (arrives < time) return 1;
    if (!isHeld) return start + (1 - start) * (time - sent) / (arrives - sent);
    if (arrives - time < usualFlight) return 1 - (1 - stop) * (arrives - time) / usualFlight;
    return isMoving && time - sent < usualFlight ? stop * (start + (1 - start) * (time - sent) / usualFlight) : stop;
}

/** A place beside the arrow where the words cover nothing in `taken`, to which it adds them; else the first choice.
 * @param {string} words @param {Point} from @param {Point} to @param {Seat[]} taken @returns {Point} */
function placeLabel(words, from, to, taken) {
    const size = {width: words.length * (LETTER + 0.5), height: 13, isCard: false}, side = to.x < from.x ? -1 : 1;
    const choices = [11, -11, 44, -44].flatMap((aside) => [0.6, 0.3, 0.9].map((part) => {
        const point = pointBetween(from, to, part);
        return {...size, x: point.x, y: point.y + side * aside};
    }));
    const place = choices.find((a) => taken.every((b) => 2 * Math.abs(a.x - b.x) > a.width + b.width || 2 * Math.abs(a.y - b.y) > a.height + b.height)) || choices[0];
    taken.push(place);
    return place;
}

/** A message stops at a cut, or else just before a receiver that does not run.  One to several nodes has one label, on its longest arrow.
 * @param {RingPlan} plan @param {Point[]} walls @param {number} time @returns {SVGElement[]} */
function drawFlights(plan, walls, time) {
    const arrows = flightsAt(time).flatMap((flight) => {
        const {row} = flight, way = ringWay(plan, row.from, row.to, 5);
        if (!way) return [];
        const waitsThere = !isBlocked(row.from, row.to, time) && ["paused", "down"].includes(belief(row.to, LOOK, time));
        const stop = waitsThere ? 0.95 : partBeforeWall(way, plan.centre, walls) - 0.04, part = partFlown(flight, stop, time);
        const isStopped = flight.isHeld && part === stop;
        const fate = flight.arrives < time ? " (arrived)" : !isStopped ? ""
            : flight.arrives === Infinity ? " (lost)" : " (delayed)";
        return [{row, from: way[0], at: pointBetween(way[0], way[1], part), to: way[1], fate}];
    }).sort((a, b) => Math.hypot(b.at.x - b.from.x, b.at.y - b.from.y) - Math.hypot(a.at.x - a.from.x, a.at.y - a.from.y));
    const labelled = new Set(), taken = [...plan.seats.values()];
    return arrows.map(({row, from, at, to, fate}) => {
        const isLost = fate === " (lost)", words = ringCut(row.label, 18) + fate;
        const turn = Math.atan2(to.y - from.y, to.x - from.x) * 180 / Math.PI;
        const drawn = shape("g", {class: `ring-message is-${isLost ? "lost" : row.look}`}, shape("title", {}, describe(row)), ringLine(from, at, "ring-trail"),
            shape("path", {d: isLost ? "M-6,-6 l12,12 m0,-12 l-12,12" : "M0,0 l-13,-6 v12 z", transform: `translate(${at.x} ${at.y}) rotate(${isLost ? 0 : turn})`}));
        ringSubjects.set(drawn, row);
        if (labelled.size < RING_LABELS_MAX && !labelled.has(`${row.from} ${words}`)) {
            const place = placeLabel(words, from, at, taken);
            labelled.add(`${row.from} ${words}`);
            drawn.append(shape("text", {x: place.x, y: place.y + 4}, words));
        }
        return drawn;
    });
}

/* ---- the picture --------------------------------------------------------------------------------------------------- */

const ringDrawing = shape("svg", {class: "ring-drawing", role: "img"});
const ringCaption = element("div", {class: "ring-caption"});
const ringNotes = element("p", {class: "quiet"});
const ringButton = button("Full screen", "full screen, for a projector (r)", () => projectRing(!isProjected()));
const ringTools = element("div", {class: "ring-tools"}, ringButton);
const ringStage = element("div", {class: "ring-stage", tabindex: 0, role: "group", "aria-label": "The cluster; space plays, and the arrow keys step"},
    ringTools, ringDrawing, ringCaption, ringNotes);
const isProjected = () => ringStage.classList.contains("is-projected");
const playedTimes = playedRows.map((row) => row.time);

/** The last events in words, oldest first.  Equal messages of one step share a line.  An event of the story hides what follows in its step.
 * @param {number} time @returns {HTMLElement[]} */
function describeLastEvents(time) {
    /** @type {Row[][]} */
    const lines = [];
    for (let at = countUntil(playedTimes, time) - 1; at >= 0; at--) {
        const row = playedRows[at], next = lines[0]?.[0];
        const isSame = next && row.kind === MESSAGE && ["kind", "time", "from", "label", "flags"].every((key) => Reflect.get(row, key) === Reflect.get(next, key));
        if (isSame) lines[0].unshift(row);
        else if (lines.length < 3) lines.unshift([row]);
        else if (row.time !== lines[2][0].time) break;
        else if (row.flags & STORY && !lines.some((line) => line[0].flags & STORY)) lines.splice(0, 3, [row]);
    }
    return lines.map((line) => {
        const row = line[0], hasDetail = row.detail.startsWith(row.label) && line.every((one) => one.detail === row.detail);
        const message = () => `${nodes[row.from].name} → ${ringNames([...new Set(line.map((one) => one.to))])}: ${hasDetail ? row.detail : row.label}`;
        const words = row.kind === FAULT ? `⚡ ${row.label}` : row.kind === NOTE ? `${nodes[row.from].name}: ${row.label}` : message();
        return element("div", {class: row.kind === FAULT ? "ring-fault" : ""}, element("small", {}, seconds(row.time)), row.flags & STORY ? " ◆ " : " ", isLostRow(row) ? "(lost) " : "", words);
    });
}

/** @param {RingPlan} plan @param {number} time @returns {string} what the drawing does not show */
function describeRingLimits(plan, time) {
    const unseated = nodes.map((_, node) => node).filter((node) => !plan.seats.has(node));
    const crowded = unseated.filter((node) => data.places[node] <= OUTSIDE), idle = unseated.filter((node) => data.places[node] > OUTSIDE);
    const signed = [...plan.seats].filter(([node, seat]) => !seat.isCard && ringSigns[belief(node, LOOK, time)]).map(([node]) => node);
    const roles = [...new Set(signed.map((node) => `${ringSigns[belief(node, LOOK, time)]} ${roleWithTerm(node, time)}.`))];
    const hasConnections = plan.members.some((node) => nodes[node].kind === "server");
    const {what, near} = data.limits;
    const isThinned = near >= 0 && moments.every((moment) => Math.abs(moment - time) > near);
    return [...roles.slice(0, 8), hasConnections ? "A grey line is a connection, as a client or a follower sees it." : "", crowded.length > 0 ? `No room for ${ringNames(crowded)}.` : "",
        idle.length > 0 ? `Not shown, because no client uses them: ${ringNames(idle)}.` : "",
        what !== "messages" ? "This history has no messages; --record messages keeps them." : isThinned ? "At this time the report has only messages of rare kinds." : ""].filter((note) => note !== "").join(" ");
}

/** @param {HTMLElement} target @param {HTMLElement[]} lines */
function replaceIfChanged(target, lines) {
    if (target.textContent !== lines.map((line) => line.textContent).join("")) target.replaceChildren(...lines);
}

function drawRing() {
    const time = player.drawnTime ?? player.time;
    if (view.drawLesson) return view.drawLesson(time);
    const shownWidth = ringStage.clientWidth || 520, fills = isProjected();
    const scale = fills ? Math.min(Math.max(ringDrawing.clientHeight / 440, 1), shownWidth / 366) : 1;
    const wanted = ringMembers.length <= 2 ? 260 : ringMembers.length <= 4 ? 380 : 460;
    const plan = planRing(Math.min(shownWidth / scale, 900),
                          fills ? Math.max(ringDrawing.clientHeight / scale, 260) : wanted);
    const sides = ringSides(plan.members, time), walls = ringWalls(plan, sides);
    const connections = [...plan.seats.keys()].flatMap((node) => {
        const peer = Number(belief(node, PEER, time)) - 1, way = ringWay(plan, node, peer, 0);
        return way && !isBlocked(node, peer, time) && !isBlocked(peer, node, time) ? [way] : [];
    });
    const isViolation = data.hasViolation && Math.abs(time - data.opens) <= 1;
    ringDrawing.setAttribute("viewBox", `0 0 ${plan.width} ${plan.height}`);
    ringDrawing.style.height = fills ? "" : `${plan.height}px`;
    ringDrawing.replaceChildren(...walls.map((wall) => ringLine(plan.centre, wall, "ring-wall")),
        ...connections.map(([from, to]) => ringLine(from, to, "ring-gap")),
        shape("ellipse",
              {cx: plan.centre.x, cy: plan.centre.y, rx: plan.radius.x, ry: plan.radius.y, class: "ring-line"}),
        ...connections.map(([from, to]) => ringLine(from, to, "ring-connection")),
        ...walls.map((wall) => shape("text", {x: wall.x, y: wall.y + 7, class: "ring-scissors"}, "✂")),
        ...drawCutLinks(plan, sides, connections, time),
        ...[...plan.seats].map(([node, seat]) => drawRingNode(plan, node, seat, time)),
        ...drawFlights(plan, walls, time),
        shape("text", {x: 2, y: 16, class: "ring-clock"}, seconds(Math.floor(time)),
              shape("tspan", {}, isViolation ? " ◆ violation" : player.isHurried ? " » fast forward" : "")));
    ringDrawing.setAttribute("aria-label", [...plan.seats.keys()].map((node) => `${ringWords(node, time)}.`).join(" "));
    ringCaption.setAttribute("aria-live", player.isPlaying ? "off" : "polite");
    const cut = describeCuts(time);
    replaceIfChanged(ringCaption, [element("p", {class: "ring-fault", title: cut}, cut), ...describeLastEvents(time)]);
    ringNotes.textContent = describeRingLimits(plan, time);
}

/** The stage covers the window, so it also works where a browser has no full screen.  The controls come along.
 * @param {boolean} isOn */
function projectRing(isOn) {
    if (isOn === isProjected()) return;
    ringStage.classList.toggle("is-projected", isOn);
    ringButton.textContent = isOn ? "Close" : "Full screen";
    if (isOn) {
        playTools.replaceWith(playToolsHome);
        ringTools.prepend(playTools);
        if (document.fullscreenEnabled) ringStage.requestFullscreen().catch(() => {});
    } else {
        playToolsHome.replaceWith(playTools);
        if (document.fullscreenElement) document.exitFullscreen();
    }
    ringStage.focus();
    drawRing();
}
const playToolsHome = element("span");

/** @type {Record<string, () => void>} while the ring has the focus; a presenter's remote control sends the page keys */
const ringKeys = {" ": () => playButton.click(), ArrowRight: () => playStep(1), ArrowLeft: () => playStep(-1), PageDown: () => playStep(1), PageUp: () => playStep(-1)};

if (ringMembers.length > 0 && (flights.length > 0 || lookChanges.length > 0)) {
    ringStage.addEventListener("keydown", (event) => {
        const isOwn = ringKeys[event.key] && event.target !== playSpeed && (event.key !== " " || event.target === ringStage);
        if (event.ctrlKey || event.metaKey || event.altKey) return;
        if (isOwn) ringKeys[event.key](); else if (event.key === "Escape" && isProjected()) projectRing(false); else return;
        event.preventDefault();
        event.stopPropagation();
    });
    document.addEventListener("fullscreenchange", () => document.fullscreenElement || projectRing(false));
    Object.assign(keys, {"k": () => playButton.click(), ".": () => playStep(1), ",": () => playStep(-1), "r": () => projectRing(!isProjected())});
    timeTools.append(playTools);
    player.onFrame = drawRing;
    playButton.addEventListener("click", () => {
        if (player.isPlaying && ringStage.getBoundingClientRect().bottom > window.innerHeight) ringStage.scrollIntoView({block: "end"});
    });
    addPicture({name: "ring", title: "The cluster", content: ringStage, draw: () => { followCursor(); drawRing(); }});
}
