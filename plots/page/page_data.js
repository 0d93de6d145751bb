/* What zksim decided and decoded, as objects: plots/page/page_data.h says what the numbers are. */
"use strict";

/** @typedef {{time: number, kind: number, from: number, to: number, label: string, detail: string, zxid: string, session: string, paths: string[], look: string, flags: number,
 *     isCatchUp?: boolean}} Row */
/** @typedef {{time: number, rows: Row[], gap: number}} Item  a line of the diagram; `gap`: so long after the one before */
/** @typedef {{times: number[], values: string[]}} Series */
/** @typedef {{from: number, until: number, node: number, field: number, text: string}} Span */
/** @typedef {{time: number, node: number, error: number, ppm: number}} ClockError */

const MESSAGE = 0, NOTE = 1, FAULT = 2;
const LOST = 1, LATE = 2, LEADER = 4, STORY = 8, ALIVE = 16, HAS_FIELDS = 32, CHANGE = 64;
/** A message with both flags never arrived, but only because the run ended first.
 * @param {Row} row */
const isDropped = (row) => (row.flags & (LOST | LATE)) === LOST;
const LOOK = 0, ROLE = 1, EPOCH = 2, LOGGED = 3, COMMITTED = 4, PEER = 5, SESSION = 6, HOLDS = 7, WAITS = 8, WATCHES = 9, SAID = 10;
const TOKEN = 11, SESSION_ID = 12, FIELDS = 13;
const LINE = 24, MARGIN = 92, RIGHT = 64, GAP_US = 50000;

/* ---- the data ------------------------------------------------------------------------------------------------------ */

/* The page of a history from another tool has only some of the arrays. */
const data = {nodes: [], matter: [], rows: [], states: [], spans: [], clocks: [], cuts: [], flights: [], places: [], variables: [],
              ...JSON.parse(/** @type {HTMLElement} */ (document.getElementById("data")).textContent || "{}")};
/** @type {string[]} */
const texts = data.texts;
/** @type {number} */
const end = Math.max(data.end, 1);

/** Cuts a flat array into groups whose first number is a time; there it stands for the difference to the one before.
 * @template T @param {number[]} numbers @param {number} size @param {(time: number, at: number) => T} make @returns {T[]} */
function groups(numbers, size, make) {
    const made = [];
    for (let at = 0, time = 0; at < numbers.length; at += size) {
        time += numbers[at];
        made.push(make(time, at));
    }
    return made;
}

const nodes = /** @type {{name: string, kind: string}[]} */ ([]);
for (let i = 0; i < data.nodes.length; i += 2) {
    nodes.push({name: texts[data.nodes[i]], kind: texts[data.nodes[i + 1]]});
}

/** @type {Row[]} */
const rows = groups(data.rows, 9, (time, at) => {
    const [, kind, from, to, label, detail, subject, look, flags] = data.rows.slice(at, at + 9);
    const [zxid, session, paths] = data.subjects.slice(3 * subject, 3 * subject + 3).map((/** @type {number} */ text) => texts[text]);
    return {time, kind, from, to, label: texts[label], detail: texts[detail], zxid, session, paths: paths === "" ? [] : paths.split("\n"),
            look: texts[look], flags};
});

/** @type {Series[]} by node and field */
const beliefs = Array.from({length: nodes.length * FIELDS}, () => ({times: [], values: []}));
groups(data.states, 4, (time, at) => {
    const series = beliefs[data.states[at + 1] * FIELDS + data.states[at + 2]];
    series.times.push(time);
    series.values.push(texts[data.states[at + 3]]);
});

/** @type {Span[]} */
const spans = groups(data.spans, 5, (from, at) => {
    const [, length, node, field, text] = data.spans.slice(at, at + 5);
    return {from, until: length < 0 ? Infinity : from + length, node, field, text: texts[text]};
});

/** @type {ClockError[]} */
const clocks = groups(data.clocks, 4, (time, at) => ({time, node: data.clocks[at + 1], error: data.clocks[at + 2], ppm: data.clocks[at + 3]}));
/** @type {{time: number, blocked: string[]}[]} */
const cuts = groups(data.cuts, 2, (time, at) => ({time, blocked: texts[data.cuts[at + 1]].split(" ")}));
/** @type {number[]} */
const moments = groups(data.moments, 1, (time) => time);

/** How many of the sorted numbers are not after `time`.
 * @param {number[]} times @param {number} time */
function countUntil(times, time) {
    let low = 0, high = times.length;
    while (low < high) {
        const middle = (low + high) >> 1;
        if (times[middle] <= time) low = middle + 1; else high = middle;
    }
    return low;
}

/** @param {number} node @param {number} field @param {number} time @returns {string} */
function belief(node, field, time) {
    const series = beliefs[node * FIELDS + field];
    const count = countUntil(series.times, time);
    return count === 0 ? "" : series.values[count - 1];
}

const cutTimes = cuts.map((cut) => cut.time);

/** Whether what `from` sends cannot reach `to`.
 * @param {number} from @param {number} to @param {number} time */
function isBlocked(from, to, time) {
    const count = countUntil(cutTimes, time);
    const digits = count === 0 ? "0" : cuts[count - 1].blocked[from] || "0";
    return (parseInt(digits[digits.length - 1 - (to >> 2)] || "0", 16) >> (to & 3) & 1) === 1;
}

/* ---- small helpers ------------------------------------------------------------------------------------------------- */

/** @param {number} us */
const seconds = (us) => (us / 1e6).toFixed(6) + " s";

/** @param {number} us  with as many digits as tell something */
const roughly = (us) => us < 1e3 ? `${us} µs` : us < 999500 ? `${Number((us / 1e3).toPrecision(3))} ms` : `${Number((us / 1e6).toPrecision(3))} s`;

/** An element with attributes and children; texts stay texts.
 * @param {string} name @param {Record<string, string | number | (() => void)>} [attributes] @param {(Node | string)[]} children @returns {HTMLElement} */
function element(name, attributes = {}, ...children) {
    const made = document.createElement(name);
    for (const [key, value] of Object.entries(attributes)) {
        if (typeof value === "function") made.addEventListener(key, value); else made.setAttribute(key, String(value));
    }
    made.append(...children);
    return made;
}

/** @param {string} name @param {Record<string, string | number>} attributes @param {(Node | string)[]} children @returns {SVGElement} */
function shape(name, attributes, ...children) {
    const made = document.createElementNS("http://www.w3.org/2000/svg", name);
    for (const [key, value] of Object.entries(attributes)) made.setAttribute(key, String(value));
    made.append(...children);
    return made;
}
