/* Playing and stepping: the cursor follows the events of the run, because messages take microseconds and timeouts take seconds. */

/** @typedef {{row: Row, sent: number, arrives: number, isHeld: boolean, isRoutine: boolean}} Flight  `arrives` is Infinity if it is lost */
/** @typedef {{times: number[], shownAt: number[], isHurried: boolean[]}} Programme  the cursor is at times[i] after shownAt[i] ms of playing */

const FLIGHT_MS = 900, IDLE_MS = 900, STEP_MS = 100, CHANGE_MS = 350, KEY_MS = 1200, LEAD_IN_MS = 2500;
/* A long stretch between key events shows its beginning and its end, and hurries through the rest. */
const HEAD_MS = 3000, TAIL_MS = 7000, HURRY_MS = 2000, OPENING_MS = 3500;
const OTHER_PICTURES_MS = 120;

/** @type {Map<Row, {length: number, isRoutine: boolean}>} */
const journeys = new Map(rows.filter((row) => row.kind === MESSAGE).map((row, at) => [row, {length: Math.floor(data.flights[at] / 2), isRoutine: data.flights[at] % 2 === 1}]));

/** @param {number[]} times */
const sortedOnce = (times) => [...new Set(times)].sort((a, b) => a - b);

/** The median, in µs.  A message that is lost or held back travels as long before it stops. */
const usualFlight = (() => {
    const lengths = [...journeys.values()].map((journey) => journey.length).filter((length) => length > 0).sort((a, b) => a - b);
    return lengths[lengths.length >> 1] || 100;
})();

/** A message that the end of the run catches on its way is not lost.
 * @param {Row} row */
const isLostRow = (row) => isDropped(row) && row.time + usualFlight <= end;

/** @type {Flight[]} */
const flights = [...journeys].flatMap(([row, journey]) => {
    const length = isLostRow(row) ? Infinity : row.flags & LOST ? usualFlight : journey.length;
    if (length === 0 || row.from === row.to) return [];
    return [{row, sent: row.time, arrives: row.time + length, isHeld: length > 12 * usualFlight, isRoutine: journey.isRoutine}];
});

/** The rows that playing stops for. */
const playedRows = rows.filter((row) => !journeys.get(row)?.isRoutine && !(row.flags & CHANGE));
const lookChanges = nodes.flatMap((_, node) => {
    const looks = beliefs[node * FIELDS + LOOK];
    return looks.times.filter((_, at) => looks.values[at] !== looks.values[at - 1]);
});
const stepTimes = sortedOnce([0, end, ...moments, ...lookChanges, ...playedRows.map((row) => row.time),
    ...flights.filter((flight) => !flight.isRoutine && flight.arrives <= end).map((flight) => flight.arrives)]);

/** When a message moves: all the way, or up to where it stops and on from there.
 * @param {Flight} flight @returns {number[][]} */
function legsOf({sent, arrives, isHeld}) {
    return !isHeld ? [[sent, arrives]] : [[sent, sent + usualFlight], ...arrives <= end ? [[arrives - usualFlight, arrives]] : []];
}

/** @param {number[]} lengths  ms; those of one stretch between key events, which it shortens @returns {boolean[]} which ones */
function hurry(lengths) {
    const total = lengths.reduce((sum, length) => sum + length, 0);
    const middle = total - HEAD_MS - TAIL_MS;
    let before = 0;
    return lengths.map((length, at) => {
        const isHurried = middle > 3 * HURRY_MS && before >= HEAD_MS && before + length <= total - TAIL_MS;
        before += length;
        lengths[at] *= isHurried ? HURRY_MS / middle : 1;
        return isHurried;
    });
}

/** @typedef {{from: number, until: number, ms: number}} QuickPart  of a run, which plays in at most so many ms */

/** @param {Programme} programme @param {QuickPart} part */
function hurryPart({times, shownAt, isHurried}, {from, until, ms: most}) {
    const first = countUntil(times, from - 1), last = countUntil(times, until);
    const start = shownAt[first], length = shownAt[last] - start;
    if (!(length > most)) return;
    shownAt.forEach((ms, at) => {
        if (at > first) shownAt[at] = at <= last ? start + (ms - start) * most / length : ms - length + most;
    });
    isHurried.fill(true, first, last + 1);
}

/** @param {boolean} mayHurry @returns {Programme} */
function makeProgramme(mayHurry) {
    const legs = flights.filter((flight) => !flight.isRoutine).flatMap(legsOf);
    const stops = sortedOnce([...stepTimes, ...player.toldTimes, ...prefersStill() ? [] : legs.flat()])
        .filter((time) => time <= end);
    /* The fastest message sets the pace. */
    const paces = stops.map(() => 0);
    for (const [from, until] of legs) {
        for (let at = countUntil(stops, from); at < stops.length && stops[at] <= until; at++) {
            paces[at] = Math.max(paces[at], FLIGHT_MS * (stops[at] - stops[at - 1]) / (until - from));
        }
    }
    const rests = new Map(lookChanges.map((time) => [time, CHANGE_MS]));
    for (const time of [...moments, ...rows.filter((row) => row.kind === FAULT).map((row) => row.time)]) rests.set(time, KEY_MS);
    /** @type {Programme} */
    const made = {times: [0], shownAt: [0], isHurried: [false]};
    /** @param {number} time @param {number} length @param {boolean} isHurried */
    const add = (time, length, isHurried) => {
        made.times.push(time);
        made.shownAt.push(made.shownAt[made.shownAt.length - 1] + length);
        made.isHurried.push(isHurried);
    };
    const told = new Set(player.toldTimes);
    /** @type {number[]} */
    let lengths = [];
    for (let at = 1; at < stops.length; at++) {
        lengths.push(prefersStill() ? IDLE_MS : paces[at] || (stops[at] - stops[at - 1] > GAP_US ? IDLE_MS : STEP_MS));
        if (!rests.has(stops[at]) && at + 1 < stops.length) continue;
        const hurried = mayHurry ? hurry(lengths) : [];
        lengths.forEach((length, index) => {
            const time = stops[at - lengths.length + 1 + index];
            add(time, length, hurried[index] || false);
            if (told.has(time) && rests.get(time) !== KEY_MS) add(time, KEY_MS, false);
        });
        add(stops[at], rests.get(stops[at]) || 0, false);
        lengths = [];
    }
    for (const part of mayHurry ? player.quickParts : []) hurryPart(made, part);
    return made;
}

/* ---- the player ---------------------------------------------------------------------------------------------------- */

const player = {
    /** The cursor between whole microseconds.  `view.time` follows it a few times a second. */
    time: view.time,
    shared: view.time, /* view.time when the two last agreed */
    /** @type {?number} */ drawnTime: null, /* the ring shows this instead while it catches up with the cursor */
    isPlaying: false,
    isHurried: false,
    /** @type {() => void} */ onFrame: () => {},
    /** @type {() => void} */ onEnd: () => {}, /* of playing, when nobody has stopped it */
    /** @type {() => Row[]} */ namedRows: () => [], /* the ring shows these messages even if they have arrived */
    /** @type {number[]} */ toldTimes: [], /* playing rests there, so that a sentence can be read */
    /** @type {QuickPart[]} */ quickParts: [], /* such as the first election, which takes half a minute at the usual pace */
    request: 0,
};

const playButton = button("", "play or pause (k)", () => player.isPlaying ? pausePlaying() : startPlaying());
const labelPlayButton = () => playButton.replaceChildren(player.isPlaying ? "❚❚" : "▶", element("span", {}, player.isPlaying ? " Pause" : " Play"));
labelPlayButton();
const playSpeed = /** @type {HTMLSelectElement} */ (element("select", {"aria-label": "Speed", title: "speed; slow shows every message", change: () => player.isPlaying && playFrom(player.time, 0)},
    element("option", {value: 0.5}, "slow"), element("option", {value: 1, selected: ""}, "normal"), element("option", {value: 3}, "fast")));
const playTools = element("span", {class: "play-tools"}, button("❘◀", "one event back (,)", () => playStep(-1)), playButton,
    button("▶❘", "one event on (.)", () => playStep(1)), playSpeed);

let isSharingTime = false;

function shareTime() {
    isSharingTime = true;
    goTo(Math.floor(player.time), 0);
    isSharingTime = false;
    player.shared = view.time;
}

/** When the reader moves the cursor in another way, playing ends there. */
function followCursor() {
    if (isSharingTime || view.time === player.shared) return;
    stopFrames();
    player.time = player.shared = view.time;
}

function stopFrames() {
    cancelAnimationFrame(player.request);
    player.isPlaying = player.isHurried = false;
    labelPlayButton();
}

function pausePlaying() {
    stopFrames();
    player.time = Math.floor(player.time);
    shareTime();
}

/** @param {number} way  1 or -1 */
function playStep(way) {
    const at = way > 0 ? countUntil(stepTimes, player.time) : countUntil(stepTimes, Math.ceil(player.time) - 1) - 1;
    player.time = stepTimes[Math.min(Math.max(at, 0), stepTimes.length - 1)];
    pausePlaying();
}

/** Plays up to the violation, or from after it to the end.
 * @param {number} time @param {number} leadIn  ms of playing to go back first */
function playFrom(time, leadIn) {
    const speed = Number(playSpeed.value);
    const {times, shownAt, isHurried} = makeProgramme(speed >= 1);
    const until = data.matter.length > 0 && (leadIn > 0 || time < data.opens) ? data.opens : end;
    const next = Math.min(Math.max(countUntil(times, Math.ceil(time) - 1), 1), times.length - 1);
    const part = (time - times[next - 1]) / (times[next] - times[next - 1] || 1);
    let shown = Math.max(shownAt[next - 1] + part * (shownAt[next] - shownAt[next - 1]) - leadIn, 0);
    let last = performance.now(), lastShared = -Infinity;
    const frame = () => {
        const now = performance.now();
        shown += Math.min(now - last, 250) * speed; /* a hidden tab gets no frames, and must not jump when it returns */
        last = now;
        const at = countUntil(shownAt, shown);
        const done = prefersStill() ? 0 : (shown - shownAt[at - 1]) / (shownAt[at] - shownAt[at - 1]);
        player.time = Math.min(at < times.length ? times[at - 1] + done * (times[at] - times[at - 1]) : end, until);
        player.isHurried = isHurried[at];
        if (player.time >= until) {
            pausePlaying();
            player.onEnd();
            return;
        }
        if (now - lastShared >= OTHER_PICTURES_MS && Math.floor(player.time) !== view.time) {
            lastShared = now;
            shareTime();
        } else {
            player.onFrame();
        }
        player.request = requestAnimationFrame(frame);
    };
    cancelAnimationFrame(player.request);
    player.isPlaying = true;
    labelPlayButton();
    frame();
}

/** The first event that the picture of the violation marks as a cause, or else its first event. */
function timeOfCause() {
    // The picture of a smaller run has other times.  The last events of the original story then have to do.
    if (document.getElementById("original")) return Math.min(data.opens, ...moments.filter((time) => time < data.opens).slice(-4));
    const [marked, all] = ["#pictures .cause[data-t]", "#pictures [data-t]"].map((selector) => [...document.querySelectorAll(selector)]);
    const times = (marked.length > 0 ? marked : all).map((row) => Math.round(Number(row.getAttribute("data-t")) * 1e6));
    return Math.min(data.opens, ...times.length > 0 ? times : moments.slice(0, 1));
}

function startPlaying() {
    if (!view.isLesson && Math.abs(player.time - data.opens) <= 1) playFrom(timeOfCause(), LEAD_IN_MS);
    else playFrom(player.time >= end ? 0 : player.time, 0);
}
