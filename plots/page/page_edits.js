/* Only in a lesson: choosing nodes or a message, and asking for the run with one more fault or request.
 *
 * zksim says which changes exist, to which nodes they apply, and in which states (page_lesson.c). */

/** @type {Changes} */
const changes = lesson.changes ?? {request: '{"edits":[]}', kinds: [], nodes: [], quiet: 0, paths: [], removable: [],
                                   ownLines: Infinity, warnings: [], file: "", saved: "", command: "", servers: 0,
                                   serverCounts: []};
/** @type {Edit[]} */
const edits = JSON.parse(changes.request).edits;

const AFTER_CLICK_MS = 100;

const chosen = {
    /** @type {number[]} */ nodes: [],
    /** @type {?Flight} */ flight: null,
    wasPlaying: false,
    showsMore: false,
};

/* ---- asking zksim ---- */

const editStatus = element("span", {id: "edit-status", role: "status"});
let isAsking = false;

/** The new page replaces this one, and goes on from `time`.
 * @param {{edits: Edit[], time?: number}} request @param {?number} time @param {?string} [page] */
async function runWith(request, time, page = null) {
    if (isAsking) return;
    isAsking = true;
    const kind = changes.kinds.find(({name}) => name === request.edits[edits.length]?.kind);
    const handover = {isPlaying: player.isPlaying || chosen.wasPlaying, focus: focusedId,
                      panel: document.querySelector("#panel-buttons [aria-pressed=true]")?.id ?? "",
                      isRequest: ["client", "user"].includes(kind?.subject ?? ""),
                      fields: Object.fromEntries(keptFields.map((field) => [field.id, field.value]))};
    pausePlaying();
    editStatus.textContent = "Running again";
    const instant = time === null ? null : {time, isShown: sight.isShown};
    const refusal = await host.open(page, JSON.stringify(request), instant, page === null ? handover : null,
        (value) => isAsking && editStatus.replaceChildren("Running again ", element("progress", {max: 100, value})))
        .finally(() => { isAsking = false; });
    editStatus.replaceChildren(...refusal === "" ? [] : [element("b", {}, `Nothing has changed: ${refusal}.`)]);
}

/** @param {Edit[]} wanted */
const changeTo = (wanted) => runWith({edits: wanted}, cursorTime());

/* ---- what can be done ---- */

/** @type {HTMLInputElement[]} the next page gets their values */
const keptFields = [];

/** @param {string} id @param {HTMLElement} made */
function keptField(id, made) {
    made.id = id;
    keptFields.push(/** @type {HTMLInputElement} */ (made));
    return /** @type {HTMLInputElement} */ (made);
}

/** Two writes of one value could not be told apart. */
const unusedValue = 1 + Math.max(lesson.greatestValue,
                                 ...edits.map(({value}) => /^\d{1,9}$/.test(value ?? "") ? Number(value) : 0));

keptField("speed", playSpeed);
const lastsField = /** @type {HTMLSelectElement} */ (element("select",
    {id: "lasts", "aria-label": "How long the fault lasts"},
    element("option", {value: 0}, "from now on"),
    ...[1, 3, 10, 30].map((length) => element("option", {value: length * 1e6}, `for ${length} s`))));
const pathField = keptField("path", element("input",
    {placeholder: changes.paths[0] ?? "/x", list: "paths", size: 8, "aria-label": "The znode"}));
const valueField = /** @type {HTMLInputElement} */ (element("input",
    {id: "value", placeholder: unusedValue, size: 4, "aria-label": "The value to write"}));
const amountFields = new Map(changes.kinds.filter((kind) => kind.unit).map((kind) => [kind, keptField(
    `amount-${kind.name}`, element("input", {type: "number", step: "any", value: kind.unit === "%" ? -50 : 5,
                                             "aria-label": `${kind.label} by, in ${kind.unit}`}))]));

/** Whether an edit now would still find it on its way.
 * @param {Flight} flight */
const isOnItsWay = (flight) => flight.sent <= cursorTime() && cursorTime() + 1 < flight.arrives;

/** @param {number} sender */
const flightsOnTheirWay = (sender) =>
    flights.filter((flight) => flight.row.from === sender && flight.arrives < Infinity && isOnItsWay(flight));

/** @param {EditKind} kind @returns {number[]} */
function nodesFor(kind) {
    const row = chosen.flight?.row;
    if (kind.subject === "message") return row ? [row.from, row.to] : [];
    if (kind.subject !== "others") return kind.subject === "nobody" ? [] : chosen.nodes;
    const others = row ? flightsOnTheirWay(row.from).filter((one) => one.row.label === row.label) : [];
    return row ? [row.from, ...new Set(others.map((one) => one.row.to).filter((to) => to !== row.to))] : [];
}

/** @param {EditKind} kind */
function isOffered(kind) {
    const time = cursorTime(), named = nodesFor(kind), count = named.length, {flight} = chosen;
    if (time > lesson.until) return false;
    if (kind.subject === "nobody") {
        return (cuts[countUntil(cutTimes, time) - 1]?.blocked || []).some((digits) => !/^0+$/.test(digits));
    }
    const travels = flight !== null && isOnItsWay(flight) && flight.arrives < Infinity;
    const hasNotVoted = named.every((node) => ["", "usual"].includes(belief(node, LOOK, time)));
    const fits = {nodes: count > 0, side: count > 1 && count < nodes.length, pair: count === 2, servers: count > 0,
                  client: count === 1, mover: count === 1, user: count === 1, voter: count > 0 && hasNotVoted,
                  message: travels, others: travels && count > 1}[kind.subject];
    /** @param {number} node */
    const stateOf = (node) => ["down", "paused"].find((look) => look === belief(node, LOOK, time)) || "up";
    /** @param {number} node */
    const isAcross = (node) => kind.subject === "nodes" || (named.includes(node) === (kind.subject === "pair")
        && changes.nodes[node].kinds.includes(kind.name));
    const hasLink = () => named.some((a) => nodes.some((_, b) =>
        a !== b && isAcross(b) && !(isBlocked(a, b, time) && isBlocked(b, a, time))));
    return fits && (!kind.cuts || hasLink())
        && (!kind.drops || named.some((node) => flightsOnTheirWay(node).length > 0))
        && named.every((node) => changes.nodes[node].kinds.includes(kind.name)
                                 && (kind.states?.split(" ").includes(stateOf(node)) ?? true));
}

/** A client that is between two servers gives its requests up.  An application would wait for the next connection, and
 * so does a click, unless it takes a repair to get one.
 * @param {number} client @param {number} time */
function whenConnected(client, time) {
    const {times, values} = beliefs[client * FIELDS + SESSION];
    const at = values.findIndex((state, index) => index >= countUntil(times, time) - 1 && state === "connected");
    const needsRepair = rows.some((row) => row.kind === FAULT && row.time > time && row.time <= times[at]);
    return at < 0 || needsRepair || times[at] > lesson.until ? time : Math.max(times[at], time);
}

/** The cursor shows all events of its microsecond, so the edit comes in the next one.
 * @param {EditKind} kind @param {Partial<Edit>} [more] */
function addEdit(kind, more = {}) {
    const amount = amountFields.get(kind), named = nodesFor(kind);
    const time = (kind.subject === "client" ? whenConnected(named[0], cursorTime()) : cursorTime()) + 1;
    /** @type {Edit} */
    const edit = {kind: kind.name, time, nodes: named.map((node) => changes.nodes[node].target), ...more};
    if (amount) edit.number = Math.round(amount.valueAsNumber * (kind.unit === "%" ? 1e4 : 1e6));
    if (kind.lasts && lastsField.value !== "0") edit.lasts = Number(lastsField.value);
    if (kind.subject === "client") edit.path = pathField.value.trim() || pathField.placeholder;
    if (kind.hasValue) edit.value = valueField.value || valueField.placeholder;
    if (named.length > 0) focusedId = `node-${named[0]}`;
    runWith({edits: [...edits, edit]}, time);
}

/** @param {EditKind} kind @returns {HTMLElement[]} */
function verbsOf(kind) {
    const [node] = chosen.nodes, amount = amountFields.get(kind), id = `do-${kind.name}`;
    if (kind.subject === "user") {
        return changes.nodes[node].asks.map((value, at) =>
            namedButton(`${id}-${at}`, value, () => addEdit(kind, {value})));
    }
    if (kind.subject === "mover") {
        const peer = Number(belief(node, PEER, cursorTime())) - 1;
        return ringMembers.filter((server) => server !== peer).map((server) =>
            namedButton(`${id}-${server}`, `${kind.label} ${nodes[server].name}`,
                        () => addEdit(kind, {nodes: [node, server].map((one) => changes.nodes[one].target)}),
                        kind.help));
    }
    const verb = namedButton(id, kind.label, () => addEdit(kind), kind.help);
    return [amount ? element("span", {}, verb, " by ", amount, ` ${kind.unit}`) : verb];
}

const actionPanel = element("div", {id: "actions", role: "group", "aria-label": "What happens now", hidden: ""});
const networkActions = element("span", {id: "network"});
const pathList = element("datalist", {id: "paths"}, ...changes.paths.map((path) => element("option", {value: path})));
let drawnActions = "";

/** @param {EditKind[]} offered */
function fillActions(offered) {
    const row = chosen.flight?.row;
    const isFull = host.isCompact || offered.some((kind) => kind.subject === "client");
    const isUsual = (/** @type {EditKind} */ kind) => kind.isUsual && !(kind.drops && isFull)
        && (kind.name !== "isolate" || !offered.some(({name}) => ["cut-off", "partition"].includes(name)));
    const shown = offered.filter((kind) => chosen.showsMore || isUsual(kind));
    const requests = shown.filter((kind) => kind.subject === "client");
    lastsField.options[0].text = cursorTime() < changes.quiet ? `until ${roughly(changes.quiet)}` : "from now on";
    actionPanel.replaceChildren(
        element("p", {}, element("b", {id: "chosen", role: "status"},
                                 row ? `${row.label} to ${nodes[row.to].name}` : ringNames(chosen.nodes)),
                namedButton("cancel", "✕", () => chooseFlight(null), "Cancel (Escape)")),
        element("p", {id: "facts"}, ...chosen.nodes.length === 1 && requests.length === 0
            ? [nodeFacts(chosen.nodes[0], cursorTime())] : []),
        ...requests.length > 0 ? [element("p", {}, pathField, "=", valueField, pathList),
                                  element("p", {}, ...requests.flatMap(verbsOf))] : [],
        element("p", {}, ...shown.filter((kind) => kind.subject !== "client").flatMap(verbsOf),
            ...offered.length === 0 ? [cursorTime() > lesson.until ? "The run is over." : "Nothing can be done."] : []),
        element("p", {}, ...shown.some((kind) => kind.lasts) ? [lastsField] : [],
            ...shown.length < offered.length ? [namedButton("more", "more…", showMore)] : []));
}

/** The first thing to try, in one click. */
function crashLeader() {
    const kind = changes.kinds.find(({name}) => name === "crash"), leader = leaderNow();
    if (!kind || leader === undefined) return;
    chosen.nodes = [leader];
    addEdit(kind);
}

/** A deposed leader may still believe that it leads, so the one that began last counts. */
function leaderNow() {
    const time = cursorTime(), since = (/** @type {number} */ node) => {
        const {times} = beliefs[node * FIELDS + LOOK];
        return times[countUntil(times, time) - 1];
    };
    return stageMembers.filter((node) => belief(node, LOOK, time) === "leads")
        .sort((a, b) => since(a) - since(b)).pop();
}

const crashButton = namedButton("crash-leader", "Crash the leader", crashLeader);

function showMore() {
    chosen.showsMore = true;
    drawActions();
    focusActions();
}

function drawActions() {
    const offered = changes.kinds.filter(isOffered), isChosen = chosen.nodes.length > 0 || chosen.flight !== null;
    const wanted = JSON.stringify([offered.map(({name}) => name), chosen.nodes, chosen.showsMore,
                                   chosen.flight && flights.indexOf(chosen.flight), isChosen && cursorTime()]);
    actionPanel.hidden = !isChosen;
    crashButton.toggleAttribute("disabled", leaderNow() === undefined || cursorTime() > lesson.until);
    if (wanted !== drawnActions) {
        drawnActions = wanted;
        networkActions.replaceChildren(...offered.filter((kind) => kind.subject === "nobody").flatMap(verbsOf));
        fillActions(offered.filter((kind) => kind.subject !== "nobody"));
    }
}

/* ---- choosing ---- */

/** @param {number[]} someNodes @param {?Flight} flight */
function setChoice(someNodes, flight) {
    const wasPlaying = (someNodes.length > 0 || flight !== null) && (chosen.wasPlaying || player.isPlaying);
    Object.assign(chosen, {nodes: someNodes, flight, wasPlaying, showsMore: false});
    if (!isAsking) editStatus.replaceChildren();
    pauseAt(flight && !isOnItsWay(flight) ? flight.sent : player.time);
}

/** @param {?Flight} flight */
const chooseFlight = (flight) => setChoice([], flight);

/** @param {number} node */
function toggleNode(node) {
    const others = chosen.nodes.filter((other) => other !== node);
    setChoice(others.length < chosen.nodes.length ? others : [...others, node], null);
}

/** An envelope counts even under another arrow.
 * @param {Event} event @returns {boolean} whether it hit a node or a message */
function chooseInRing(event) {
    const under = event instanceof PointerEvent ? document.elementsFromPoint(event.clientX, event.clientY) : [];
    const target = under.find((one) => one.closest(".packet")) ?? /** @type {Element} */ (event.target);
    const id = target.closest("[role=button]")?.id, index = Number(id?.split("-")[1]);
    if (!id) return false;
    event.preventDefault();
    event.stopPropagation();
    document.getElementById(id)?.focus({preventScroll: true});
    if (id.startsWith("node")) toggleNode(index); else chooseFlight(flights[index]);
    return true;
}

/** On a phone they are below the picture. */
const revealActions = () => actionPanel.hidden || actionPanel.scrollIntoView({block: "nearest"});

function focusActions() {
    const actions = actionPanel.hidden ? networkActions : actionPanel;
    /** @type {?HTMLElement} */ (actions.querySelector("button:not(#cancel)"))?.focus({preventScroll: true});
    revealActions();
}

/** The ring is drawn anew for each frame, so the focus has to be put back. */
let focusedId = "";
document.addEventListener("focusin", (event) => { focusedId = /** @type {Element} */ (event.target).id; });

/** @param {SVGElement} drawn @param {string} id @param {boolean} isChosen */
function makeButton(drawn, id, isChosen) {
    const attributes = {id, role: "button", tabindex: "0", "aria-pressed": String(isChosen)};
    for (const [name, value] of Object.entries(attributes)) drawn.setAttribute(name, value);
}

function makeRingClickable() {
    for (const drawn of ringDrawing.querySelectorAll("g")) {
        const subject = ringSubjects.get(drawn);
        if (typeof subject === "number") {
            makeButton(drawn, `node-${subject}`, chosen.nodes.includes(subject));
        } else if (subject) {
            const index = flights.findIndex((flight) => flight.row === subject);
            makeButton(drawn, `flight-${index}`, chosen.flight === flights[index]);
        }
    }
    if (document.activeElement === document.body && /^(node|flight)-/.test(focusedId)) {
        (document.getElementById(focusedId) || ringStage).focus({preventScroll: true});
    }
}

function takeClicks() {
    /* While it plays, no element lives from the press of a button to its release. */
    ringDrawing.addEventListener("pointerdown", (event) => {
        if (event.button === 0 && !chooseInRing(event) && !actionPanel.hidden) chooseFlight(null);
    });
    /* A tap's click follows the release, and must not hit a button that has moved under the finger. */
    ringDrawing.addEventListener("pointerdown", () =>
        document.addEventListener("pointerup", () => setTimeout(revealActions, AFTER_CLICK_MS), {once: true}));
    valueField.addEventListener("keydown", ({key}) => key === "Enter" && document.getElementById("do-write")?.click());
    ringStage.addEventListener("keydown", (event) => {
        if ((event.key === " " || event.key === "Enter") && chooseInRing(event)
            && event.key === "Enter") focusActions();
    }, true);
    actionPanel.addEventListener("keydown", (event) => event.key === "Escape" || event.stopPropagation());
    document.addEventListener("keydown", ({key}) => key === "Escape" && !actionPanel.hidden && chooseFlight(null));
}
