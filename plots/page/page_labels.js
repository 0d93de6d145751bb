/* Only in a lesson: the words on its nodes and envelopes.  Nodes have given their state (plots/lesson/lesson.h). */

/** @typedef {{time: number, look: ?string, role: string[], detail: string[], server: number, stalledUntil: number,
 *     isOfFault: boolean, isPaused: boolean, isBlocked: boolean, hasLostConnection: boolean}} NodeLabel */

const STILL_EXPIRED_US = 100000;

/** @type {NodeLabel} of a node that only its own code knows, such as a plug-in */
const NO_LABEL = {time: 0, look: null, role: [], detail: [], server: -1, stalledUntil: 0, isOfFault: false,
                  isPaused: false, isBlocked: false, hasLostConnection: false};

const nodeLabels = nodes.map(() => /** @type {{times: number[], all: NodeLabel[]}} */ ({times: [], all: []}));
for (const [time, node, look, role, detail, server, stalledUntil, flags] of lesson.labels) {
    nodeLabels[node].times.push(time);
    nodeLabels[node].all.push({time, look, role, detail, server, stalledUntil, isOfFault: flags.includes("f"),
        isPaused: flags.includes("p"), isBlocked: flags.includes("b"), hasLostConnection: flags.includes("l")});
}

/** An event and the fault that it triggers share their microsecond, but each has a step of its own. */
const stageMoment = {isBeforeFault: false};

/** The time at which to look up what faults have done.
 * @param {number} time */
const faultTime = (time) => stageMoment.isBeforeFault ? time - 1 : time;

/** @param {number} node @param {number} time */
function labelAt(node, time) {
    const {times, all} = nodeLabels[node], last = countUntil(times, time);
    const first = stageMoment.isBeforeFault ? countUntil(times, time - 1) : last;
    const fault = all.slice(first, last).findIndex(({isOfFault}) => isOfFault);
    return all[(fault < 0 ? last : first + fault) - 1] ?? NO_LABEL;
}

/** @param {number} node @param {number} time */
function lookAt(node, time) {
    const {look, isPaused} = labelAt(node, time), believed = belief(node, LOOK, time);
    if (isPaused) return "paused";
    return look ?? (["down", "paused"].includes(believed) ? belief(node, LOOK, faultTime(time)) : believed);
}

/** The server to which a client takes itself to be connected, or -1.
 * @param {number} client @param {number} time */
function serverOf(client, time) {
    const {role, server} = labelAt(client, time);
    return role.length > 0 ? server : Number(belief(client, PEER, time)) - 1;
}

const watchedNames = new Map(lesson.watched);

/** @param {number} client @param {number} time @returns {string[]} */
function clientWordings(client, time) {
    const {role, hasLostConnection} = labelAt(client, time), server = serverOf(client, time);
    const watched = spansOf(client, WATCHES, time).map(({text}) => watchedNames.get(text)).filter(Boolean).pop();
    if (hasLostConnection || belief(client, SESSION, time) === "expired" && role.length > 0) return role;
    if (stageMembers.every((member) => isBlocked(client, member, faultTime(time)))) return ["cut off"];
    if (server >= 0 && watched && watched !== nodes[client].name) {
        return [`watches ${watched}`, `after ${watched}`, "watches"];
    }
    if (role.length > 0) return role;
    return [server >= 0 ? `at ${nodes[server].name}` : belief(client, SESSION, time) || belief(client, ROLE, time)];
}

/** What the node is, in several wordings from the longest to the shortest.
 * @param {number} node @param {number} time @returns {string[]} */
function roleWordings(node, time) {
    const look = lookAt(node, time), {role} = labelAt(node, time);
    const holds = lesson.hasElection ? "leads" : "has the lock";
    if (look === "down") return ["down"];
    if (look === "paused") return belief(node, HOLDS, time) === "" ? ["paused"] : [`paused, ${holds}`, "paused"];
    if (look === "holds") return [holds, "holds"];
    if (data.places[node] !== IN_RING) return clientWordings(node, time);
    if (role.length > 0) return role;
    if (nodes[node].kind === "server") return ["leads", "follows"].includes(look) ? [look] : ["not serving", "waits"];
    return [roleWithTerm(node, time, ""), belief(node, ROLE, time), look === "usual" ? "" : look];
}

/** What holds the node up, or "".
 * @param {number} node @param {number} time */
function obstacleOf(node, time) {
    const {isBlocked: isWaiting, stalledUntil} = labelAt(node, time);
    const isStalled = time < stalledUntil && lookAt(node, time) !== "down";
    return [...isWaiting ? ["blocked"] : [], ...isStalled ? ["disk stalled"] : []].join(", ");
}

/** A server that does not serve shows a log: its candidate's, and later its own.
 * @param {number} node @param {number} time @returns {string[]} wordings */
function detailWordings(node, time) {
    const {detail} = labelAt(node, time);
    if (labelAt(node, time).look === "starting") return []; /* it has not read its disk */
    return detail.length > 0 && lookAt(node, time) !== "paused" ? detail : ringOwn(node, time).slice(0, 1);
}

/** Of a node's timeouts, the longest is shown.  One that has expired stays until its node has acted on it.
 * @param {number} node @param {number} time */
function timerAt(node, time) {
    const stays = nodes[node].kind === "server" ? 0 : STILL_EXPIRED_US; /* a server acts without writing first */
    const running = lesson.timers.filter(([owner, from, , until, hasExpired]) => owner === node && from <= time
        && time <= until + (hasExpired ? Math.min(stays, (until - from) / 10) : -1));
    const rank = (/** @type {Lesson["timers"][0]} */ [, from, due, until, hasExpired]) =>
        hasExpired && time >= until ? Infinity : due - from;
    const [timer] = running.sort((a, b) => rank(b) - rank(a));
    if (!timer || (lookAt(node, time) === "down" && timer[5] !== "session")) return null;
    const [, from, due, , hasExpired, name] = timer, part = Math.min((time - from) / (due - from), 1);
    const length = roughly(Number((due - from).toPrecision(2)));
    const words = name === "session" ? `session${part < 1 || !hasExpired ? " timeout" : " is over"}`
        : part < 1 ? `${name} ${length}` : `${length} is over`;
    return {part, words};
}

/** All that the picture knows of a node.  Tokens are zxids, so it gives their numbers in the story.
 * @param {number} node @param {number} time */
function nodeFacts(node, time) {
    const token = lesson.tokens.indexOf(belief(node, TOKEN, time)) + 1, {look, role, detail} = labelAt(node, time);
    const isUp = !["down", "paused"].includes(lookAt(node, time));
    const said = look !== null && isUp ? "" : ringRole(node, time, token > 0 ? String(token) : "");
    return [said, isUp ? role[0] : "", detail[0], obstacleOf(node, time),
            ...look === "starting" ? [] : ringOwn(node, time),
            timerAt(node, time)?.words].filter(Boolean).join("; ") || roleWordings(node, time)[0] || "runs";
}

/** Messages that are equal in all else get their words in the order in which they were sent. */
function labelEnvelopes() {
    /** @type {Map<string, [string, boolean][]>} */
    const waiting = new Map();
    for (const [time, from, to, name, words, isCatchUp] of lesson.envelopes) {
        const key = [time, from, to, name].join();
        waiting.set(key, [...waiting.get(key) ?? [], [words, isCatchUp]]);
    }
    for (const row of rows) {
        const found = row.kind === MESSAGE && waiting.get([row.time, row.from, row.to, row.label].join())?.shift();
        if (found) [row.label, row.isCatchUp] = found;
    }
}

labelEnvelopes();
