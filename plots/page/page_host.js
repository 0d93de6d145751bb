/* Only in a lesson: what zksim has told of it, and the one interface through which the page asks for another run. */
"use strict";

/** @typedef {{kind: string, time?: number, nodes?: string[], number?: number, lasts?: number, path?: string,
 *     value?: string, text?: string}} Edit  see checker/drivers/debug/edits.h */
/** @typedef {{name: string, label: string, subject: string, states: ?string, isUsual: boolean, drops: boolean,
 *     hasValue: boolean, help?: string, lasts?: boolean, cuts?: boolean, unit?: ?string}} EditKind */
/** @typedef {object} Changes
 * @property {string} request  the JSON that made this page
 * @property {EditKind[]} kinds
 * @property {{target: string, kinds: string[], asks: string[]}[]} nodes  how edits name each node, which apply to it,
 *     and the requests of its own protocol
 * @property {number} quiet  when `quiet from` ends the faults before it, or 0
 * @property {number} servers  of ZooKeeper, that vote
 * @property {number[]} serverCounts  that an edit can ask for
 * @property {string[]} paths  of some znodes
 * @property {number} ownLines  the lines after these are added
 * @property {{line: number, text: string}[]} removable
 * @property {{line: number, text: string}[]} warnings
 * @property {string} file
 * @property {string} saved  the text of that file
 * @property {string} command  runs it
 */
/** @typedef {{from: number, time: number, look: string, text: string, nodes: number[]}} Step */
/** @typedef {object} Lesson  see plots/lesson/lesson.h
 * @property {?string} title
 * @property {string} text  of the scenario
 * @property {{line: number, words: string, isRemoved: boolean, isExpectation: boolean}[]} lines  that it shows
 * @property {string} digest
 * @property {number} until  later, zksim only makes its final reads
 * @property {boolean} hidesEnd  until it is reached or asked for
 * @property {string} headline
 * @property {string} end  "well", "trouble" or "violation"
 * @property {?string} price
 * @property {string} verdict
 * @property {string} result  the last line of `zksim run`
 * @property {string} seed
 * @property {Step[]} steps
 * @property {Record<string, [string, string]>} entries  whole and brief, by column, term and variant
 * @property {number} greatestValue  of the numbers that they write
 * @property {boolean} lacksEntries  because there are too many
 * @property {{time: number, look: string, title: ?string, items: string[]}[]} boxes
 * @property {[string, string][]} watched  the path of an ephemeral znode, and its name in a client's "watches ..."
 * @property {[number, number, ?string, string[], string[], number, number, string][]} labels  see page_labels.js
 * @property {[number, number, number, string, string, boolean][]} envelopes  sent, from, to, the name of the message,
 *     the words in its place, and whether it begins a catch-up
 * @property {string[]} tokens
 * @property {boolean} hasElection  the clients hold an election, so a holder is called the leader
 * @property {[number, number, number, number, boolean, string][]} timers  node, armed, due, ended, whether it
 *     expired, and what it is called
 * @property {Changes} [changes]  a recorded run takes none
 */

/** @type {Lesson} */
const lesson = JSON.parse(document.getElementById("lesson")?.textContent || "");

/** @typedef {{time: number, isShown: boolean, step?: number}} Instant  which a link keeps; without `step`, it is the
 *     last step of that time */
/** @typedef {{isPlaying: boolean, isRequest: boolean, focus: string, panel: string,
 *     fields: Record<string, string>}} Handover */
/** @typedef {object} Host
 * @property {boolean} [isCompact]  it stands on a first screen, where it plays at once and has no verdict
 * @property {() => ?Instant} instant  that the address names
 * @property {(instant: Instant) => void} keep  puts it into the address; it may be called for each frame
 * @property {() => ?Handover} handover  from the page before this one, once
 * @property {(page: ?string, request: string, instant: ?Instant, handover: ?Handover,
 *     onProgress: (percent: string) => void) => Promise<string>} open
 *     Replaces this page by that of the edits in `request`, or says why it cannot.  `page` is another of the gallery.
 */

const PROGRESS_MS = 300, KEEP_MS = 100;
let keepTimer = 0;

/** @param {?Instant} instant */
const hashOf = (instant) => !instant ? "" : `#t=${(instant.time / 1e6).toFixed(6)}`
    + (instant.step === undefined ? "" : `&step=${instant.step}`) + (instant.isShown ? "&shown" : "");

/** @type {Host} `zksim debug --web`, or a file that takes no changes */
const serverHost = {
    instant() {
        const found = /^#t=(\d+\.?\d*)(?:&step=(\d+))?(&shown)?$/.exec(location.hash);
        return found && {time: Math.round(Number(found[1]) * 1e6), isShown: found[3] !== undefined,
                         step: found[2] === undefined ? undefined : Number(found[2])};
    },
    keep(instant) {
        clearTimeout(keepTimer); /* browsers limit how often the address may change */
        keepTimer = setTimeout(() => isAsking || history.replaceState(null, "", hashOf(instant)), KEEP_MS);
    },
    handover() {
        const kept = lesson.changes && sessionStorage.getItem("handover");
        if (kept) sessionStorage.removeItem("handover");
        return JSON.parse(kept || "null");
    },
    async open(page, request, instant, handover, onProgress) {
        const path = page ?? location.pathname;
        const query = request === '{"edits":[]}' ? "" : `?what-if=${encodeURIComponent(request)}`;
        const timer = setInterval(
            () => fetch(`${path}.progress${query}`).then((answer) => answer.text()).then(onProgress, () => {}),
            PROGRESS_MS);
        const refusal = await fetch(path + query).then((answer) => answer.ok ? null : answer.text())
            .catch(() => "zksim does not answer");
        clearInterval(timer);
        if (refusal !== null) return refusal;
        sessionStorage.setItem("handover", JSON.stringify(handover));
        const isSame = page === null && query === location.search;
        location.assign(path + query + hashOf(instant));
        if (isSame) location.reload();
        return new Promise((resolve) => window.addEventListener("pageshow", () => resolve(""), {once: true}));
    },
};

/** @type {Host} The playground shows a lesson in a frame, and runs zksim itself. */
const host = Reflect.get(window.frameElement ?? {}, "zksimHost") ?? serverHost;

/** Whether the verdict and all later steps may be seen. */
const sight = {isShown: !lesson.hidesEnd};

const cursorTime = () => Math.floor(player.time);

/** @param {number} time */
function pauseAt(time) {
    player.time = Math.min(time, end);
    pausePlaying();
}

/** @param {string} id @param {string} text @param {() => void} click @param {string} [title] */
const namedButton = (id, text, click, title = "") => element("button", {type: "button", id, title, click}, text);
