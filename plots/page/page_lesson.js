/* Only in a lesson: its steps, its verdict, and the first screen that holds them with the ring. */

/** @typedef {{key: string, time: number, rows: Row[]}} Round  equal events, such as all votes, up to `time` */

const PROMPT_US = 500000, GLIDE_MS = 700, EVENTS_MAX = 60, RECOVERY_MS = 8000;
const LAPTOP = {width: 1280, height: 720};
/** @type {Record<string, string>} */
const LOOK_WORDS = {fault: " · ϟ a fault begins or ends", harm: " · ✗ the violation"};

/* ---- the events within a step ---- */

/** A late message has a second row, at its arrival.
 * @param {Row} row */
const isArrival = (row) => journeys.get(row)?.length === 0 && !(row.flags & LOST);

/** @param {Row} row */
const actorOf = (row) => isArrival(row) ? row.to : row.from;

/** A round stands at its last event.  An earlier event joins it only if it stays before all that it may have caused,
 * which is why this goes backwards.  No round reaches across a fault or an edit.
 * @returns {Round[]} */
function findRounds() {
    const seated = playedRows.filter((row) => row.kind === FAULT || data.places[row.from] <= OUTSIDE);
    const turns = sortedOnce([...edits, ...seated.filter((row) => row.kind === FAULT)].map((one) => one.time ?? 0));
    /** @type {Round[]} the last one first */
    const all = [];
    /** @type {Map<string, number>} */
    const nearest = new Map();
    /** @type {{time: number, at: number}[][]} each node's later events in order, and the indices of their rounds */
    const later = nodes.map(() => []);
    for (const row of seated.reverse()) {
        const key = `${countUntil(turns, row.time)} ${row.kind} ${isArrival(row)} ${row.label}`;
        const own = later[actorOf(row)] ?? [], length = journeys.get(row)?.length;
        const effects = [own[0], length ? later[row.to].find(({time}) => time >= row.time + length) : undefined];
        const next = nearest.get(key) ?? -1;
        const joins = next >= 0 && all[next].time - row.time <= GAP_US
            && effects.every((effect) => !effect || effect.at <= next);
        const at = joins ? next : all.push({key, time: row.time, rows: []}) - 1;
        nearest.set(key, at);
        all[at].rows.unshift(row);
        own.unshift({time: row.time, at});
    }
    return all.reverse();
}

/** Messages repeat too often to list more than the first of a kind after a turn, and what that sets off.
 * @param {Round[]} all */
function roundsWithNews(all) {
    const seen = new Set();
    let newsAt = 0;
    return all.filter(({key, time, rows: [row]}) => {
        newsAt = seen.has(key) ? newsAt : time;
        seen.add(key);
        return row.kind !== MESSAGE || time - newsAt <= GAP_US;
    });
}

/** @param {Round} round */
function describeRound({rows: some}) {
    const [{kind, label}] = some, who = sortedOnce(some.map(actorOf));
    if (kind === FAULT) return `ϟ ${label}`;
    const verb = kind === NOTE ? ":" : (isArrival(some[0]) ? " receive" : " send") + (who.length > 1 ? "" : "s");
    return `${who.length > 5 ? `${who.length} nodes` : ringNames(who)}${verb} ${label}`;
}

const events = roundsWithNews(findRounds()).map((round) => ({...round, words: describeRound(round)}))
    .filter((event, at, all) => event.words !== all[at - 1]?.words);

/* ---- the steps ---- */

const place = {
    step: 0, /* the last one that the cursor has reached; several may share an instant */
    /** @type {?typeof events[0]} */ event: null,
    glide: 0,
};
const lastStep = lesson.steps.length - 1;
const harmStep = lesson.steps.findIndex((step) => step.look === "harm");
const endStep = harmStep >= 0 ? harmStep : lastStep;
const openingEnd = lesson.steps.find((step) => step.look !== "plain" || step.nodes.length > 0)?.from ?? 0;

/** A long wait passes visibly, so that its timeout can be seen to run out.
 * @param {number} from @param {number} until */
function glide(from, until) {
    const began = performance.now();
    const frame = () => {
        const part = (performance.now() - began) / GLIDE_MS;
        player.drawnTime = part < 1 && player.time === until && actionPanel.hidden
            ? from + part * (until - from) : null;
        drawRing();
        if (player.drawnTime !== null) place.glide = requestAnimationFrame(frame);
    };
    frame();
}

/** @param {number} wanted */
function goToStep(wanted) {
    const from = player.time, step = Math.min(Math.max(wanted, 0), lastStep), {time} = lesson.steps[step];
    const waits = step === place.step + 1 && time - from > PROMPT_US
        && lesson.timers.some(([, armed, , until]) => armed < time && until - Math.max(armed, from) > PROMPT_US);
    cancelAnimationFrame(place.glide);
    Object.assign(place, {step, event: null});
    Object.assign(chosen, {nodes: [], flight: null, wasPlaying: false});
    player.drawnTime = null;
    pauseAt(time);
    if (waits && !prefersStill()) glide(from, time);
}

/** @param {number} way  1 or -1 */
const stepOn = (way) => goToStep(place.step + (way < 0 && cursorTime() > lesson.steps[place.step].time ? 0 : way));

function showEnd() {
    sight.isShown = true;
    goToStep(endStep);
    outcome.scrollIntoView({block: "nearest"});
}

/** @param {number} step */
const eventsOf = (step) =>
    events.filter(({time}) => time > lesson.steps[step - 1].time && time <= lesson.steps[step].time);

/** A line does not break within a node's name, or within a short write.
 * @param {string} text */
const unbroken = (text) => element("span", {}, ...text.split(/(\w+-\d+|“[^”]{1,20}”)/)
    .map((part, at) => at % 2 === 0 ? part : element("span", {class: "unbroken"}, part)));

/** @param {number} step */
function stepItem(step) {
    const {text, look} = lesson.steps[step], inner = eventsOf(step), list = element("div", {hidden: ""});
    const opener = element("button", {type: "button", class: "opener", "aria-expanded": "false", click: () => {
        list.hidden = !list.hidden;
        opener.setAttribute("aria-expanded", String(!list.hidden));
        list.replaceChildren(...inner.slice(-EVENTS_MAX).map((event) =>
            element("button", {type: "button", click: () => {
            place.event = event;
            pauseAt(event.time);
        }}, event.words)));
    }}, `${inner.length} events`);
    return element("li", {class: `is-${look}`},
        element("button", {type: "button", class: "step", click: () => goToStep(step)},
                element("b", {}, `${step}`), unbroken(text)),
        ...inner.length > 1 ? [opener, list] : []);
}

const stepItems = lesson.steps.slice(1).map((_, at) => stepItem(at + 1));
const stepList = element("ol", {id: "steps", tabindex: 0, "aria-label": "The steps"}, ...stepItems);
const sentence = element("p", {id: "sentence", role: "status", tabindex: 0});
const stepCount = element("span", {id: "count"});
const say = element("div", {id: "say"}, element("p", {}, stepCount, editStatus), sentence);
const backButton = namedButton("back", "◀ Back", () => stepOn(-1), "one step back (left arrow)");
const nextButton = namedButton("next", "Next ▶", () => stepOn(1), "one step on (right arrow)");

/** The step follows the cursor, however that was moved. */
function followTime() {
    const time = cursorTime(), times = lesson.steps.map((step) => step.time);
    if (times[place.step] !== time) place.step = countUntil(times, time) - 1;
    if (place.event?.time !== time) place.event = null;
}

const moves = events.flatMap(({rows: some, words}) =>
    some.filter((row) => row.kind === MESSAGE).map(({time}) => ({time, words}))).sort((a, b) => a.time - b.time);
const moveTimes = moves.map(({time}) => time);

/** Between two steps, the sentence is about the latest messages.  The steps of the opening sum up all before them.
 * @returns {{text: string, look: string}} */
function toldNow() {
    const time = cursorTime(), step = lesson.steps[place.step], next = lesson.steps[place.step + 1];
    const move = moves[countUntil(moveTimes, time) - 1];
    if (!move || time === step.time || (move.time <= step.time && place.step > 0)) return step;
    if (next?.look === "plain" && (next.from <= move.time || next.time < openingEnd)) return next;
    return time - move.time <= GAP_US || place.step === 0 ? {text: move.words, look: "plain"} : step;
}

/** A long sentence gets smaller type, because its room never changes. */
function fitSentence() {
    for (const size of host.isCompact ? ["title", "text"] : ["heading", "title", "text"]) {
        sentence.style.fontSize = `var(--${size})`;
        if (sentence.scrollHeight <= sentence.clientHeight) break;
    }
}

function drawSteps() {
    const {text, look} = toldNow(), current = stepItems[place.step - 1];
    const words = place.event?.words ?? text, isOpen = (/** @type {HTMLElement} */ item) =>
        item.querySelector("[aria-expanded=true]") !== null;
    sentence.setAttribute("aria-live", player.isPlaying ? "off" : "polite");
    if (sentence.textContent !== words) {
        sentence.replaceChildren(unbroken(words));
        fitSentence();
    }
    say.className = `is-${place.event ? "plain" : look}`;
    stepCount.textContent = `Step ${place.step} of ${lastStep}${place.event ? "" : LOOK_WORDS[look] ?? ""}`;
    stepItems.forEach((item, at) => { item.hidden = !sight.isShown && at >= place.step && !isOpen(item); });
    backButton.toggleAttribute("disabled", cursorTime() === 0 && place.step === 0);
    nextButton.toggleAttribute("disabled", place.step === lastStep);
    if (current?.hasAttribute("aria-current")) return;
    stepList.querySelector("[aria-current]")?.removeAttribute("aria-current");
    current?.setAttribute("aria-current", "step");
    if (current && !place.event) stepList.scrollTop = current.offsetTop + current.offsetHeight - stepList.clientHeight;
}

/** A step's messages stay in the ring although some have arrived. */
function rowsOfStep() {
    const {from, time, nodes: actors} = lesson.steps[place.step];
    if (player.isPlaying || player.drawnTime !== null) return [];
    return place.event?.rows ?? (cursorTime() - time > 1 ? [] : playedRows.filter((row) =>
        row.kind === MESSAGE && row.time >= from && row.time <= time
        && actors.includes(row.isCatchUp ? row.to : row.from)));
}

/* ---- the timeline ---- */

/** Events bunch in time, so the steps are evenly spaced.
 * @param {number} at  a step, or a point between two */
function slideTo(at) {
    const step = Math.floor(at), from = lesson.steps[step].time, until = lesson.steps[step + 1]?.time ?? from;
    const isNear = Math.abs(at - Math.round(at)) < 0.25 || from === until;
    if (isNear) goToStep(Math.round(at)); else pauseAt(from + (at - step) * (until - from));
}

const timeSlider = /** @type {HTMLInputElement} */ (element("input",
    {id: "slider", type: "range", max: lastStep, step: "any", "aria-label": "The timeline",
     input: () => slideTo(timeSlider.valueAsNumber)}));
const timeMarks = element("div", {id: "marks", "aria-hidden": "true"}, ...lesson.steps.flatMap(({look}, step) =>
    look === "plain" ? [] : [element("span", {class: look === "harm" ? "is-harm of-the-end" : "", title: `Step ${step}`,
        style: `left:${100 * step / lastStep}%`, click: () => goToStep(step)}, look === "harm" ? "✗" : "ϟ")]));
const clockFace = element("span", {id: "clock"});

function drawTimeline() {
    const from = lesson.steps[place.step].time, until = lesson.steps[place.step + 1]?.time ?? from;
    timeSlider.value = String(place.step + (until > from ? (player.time - from) / (until - from) : 0));
    timeSlider.setAttribute("aria-valuetext", `step ${place.step}, ${seconds(cursorTime())}`);
    clockFace.textContent = `${player.isHurried ? "» " : ""}${(player.time / 1e6).toFixed(3)} s`;
}

/* ---- the verdict ---- */

const showButton = namedButton("show", "Show what happens", showEnd, "the verdict and all steps (v)");
const outcome = element("div", {id: "outcome", class: `ends-${lesson.end}`, role: "status", tabindex: 0},
    element("p", {id: "headline", class: lesson.headline.length > 50 ? "is-long" : ""},
            `${{well: "✓", trouble: "⚠", violation: "✗"}[lesson.end]} ${lesson.headline}`),
    element("p", {}, ...lesson.price === null ? [] : [element("b", {id: "price"}, `The price: ${lesson.price}. `)],
            element("span", {id: "verdict"}, lesson.verdict), " ",
            element("span", {id: "result", title: "as 'zksim run' gives it"}, `Result: ${lesson.result}.`)));
const otherLink = document.getElementById("other");
if (otherLink && !document.querySelector(".of-cure")) {
    outcome.append(namedButton("to-cure", "See the cure ▶", () => otherLink.click()));
}
const hint = element("div", {id: "hint"}, element("h2", {}, "What if?"), element("p", {}, lesson.changes
    ? "Click a node or a message to change what happens next." : "This run is recorded, and takes no changes."));

function drawVerdict() {
    const isOver = !host.isCompact && (sight.isShown || place.step >= endStep);
    document.body.classList.toggle("hides-end", !isOver);
    if (isOver && outcome.hidden) drawOverview(); /* it had no width while it was hidden */
    outcome.hidden = !isOver;
    hint.hidden = isOver;
    showButton.toggleAttribute("disabled", sight.isShown && place.step === endStep);
}

/* ---- the layout ---- */

function saveScenario() {
    const href = URL.createObjectURL(new Blob([changes.saved], {type: "application/octet-stream"}));
    element("a", {href, download: changes.file}).click();
    editStatus.replaceChildren("To see it again: ", element("code", {}, changes.command));
}

/** The edits since the run last began anew. */
const presentEdits = edits.slice(edits.map(({kind}) => kind).lastIndexOf("start-again") + 1);
const isChanged = presentEdits.some(({kind}) => kind !== "servers");

function undo() {
    const isOfServers = edits[edits.length - 1].kind === "servers";
    const earlier = edits.slice(0, edits[edits.length - 2]?.kind === "start-again" ? -2 : -1);
    runWith({edits: earlier}, isOfServers ? 0 : cursorTime());
}

const undoButton = namedButton("undo", "Undo", undo, "the last change (u)");
const calmButton = namedButton("calm", "No faults", () => changeTo([...edits, {kind: "remove-all"}]),
                               "remove all faults and added requests");
const againButton = namedButton("again", "Start again", () => runWith({edits: []}, null), "undo all changes");
const loadButton = namedButton("load", "Load these messages",
                               () => runWith({edits, time: cursorTime()}, cursorTime()));
for (const one of [againButton, undoButton]) one.toggleAttribute("disabled", edits.length === 0);
calmButton.toggleAttribute("disabled", changes.removable.length === 0);

/** Other servers make another run, in which the user's changes would hit other things.  So the run begins without. */
function serverChoice() {
    if (changes.serverCounts.length === 0 || !ringMembers.some((node) => nodes[node].kind === "server")) return [];
    const choice = /** @type {HTMLSelectElement} */ (element("select",
        {id: "servers", "aria-label": "The number of servers", change: () => {
            runWith({edits: [...edits, ...isChanged ? [{kind: "start-again"}] : [],
                             {kind: "servers", number: Number(choice.value)}]}, host.isCompact ? null : 0)
                .then(() => { choice.value = String(changes.servers); }); /* this page stays if the run is refused */
        }}, ...sortedOnce([...changes.serverCounts, changes.servers]).map((value) =>
            element("option", {value}, `${value} server${value === 1 ? "" : "s"}`))));
    choice.value = String(changes.servers);
    return [choice];
}

/** For the nodes that have no room in the ring. */
const otherNodes = /** @type {HTMLSelectElement} */ (element("select", {id: "others", "aria-label": "Choose a node",
    change: () => {
        toggleNode(otherNodes.selectedIndex - 1);
        otherNodes.selectedIndex = 0;
    }}, element("option", {}, "All nodes…"), ...nodes.map((node) => element("option", {}, node.name))));

/** The link to the cure, or back to the failure, takes the user's changes along. */
function navigation() {
    const links = document.querySelector(".gallery-links"), other = otherLink;
    if (other && edits.length > 0) {
        other.firstChild?.replaceWith(`${other.firstChild.textContent}, with these changes`);
        other.addEventListener("click", (event) => {
            event.preventDefault();
            runWith({edits}, sight.isShown ? end : cursorTime(), other.getAttribute("href"));
        });
    }
    return links ? [links] : [];
}

/** A window that is larger than a laptop's may be a lecture hall's, so all grows with it. */
function fitScreen() {
    const scale = host.isCompact ? 1 : Math.max(Math.min(innerWidth / LAPTOP.width, innerHeight / LAPTOP.height), 1);
    document.getElementById("lesson-screen")?.style.setProperty("--scale", String(scale));
    fitSentence();
}

function layOutLesson() {
    const servers = serverChoice();
    const tools = [undoButton, againButton, calmButton, namedButton("save", "Save", saveScenario), ...servers,
                   ...stageClients.length > cornerClients.length || stageMembers.length === RING_MEMBERS_MAX
                       ? [otherNodes] : [], ...data.limits.near >= 0 ? [loadButton] : []];
    const mayLead = stageMembers.some((node) => beliefs[node * FIELDS + LOOK].values.includes("leads"));
    const title = lesson.title ?? document.querySelector(".subject span")?.textContent ?? "";
    const help = element("aside", {class: "quiet"},
        "Keys: the arrows step, k plays, and v shows what happens. n goes to the "
        + "nodes and messages. There, Space chooses, and Enter chooses and goes to the actions. u undoes.");
    document.getElementById("ring")?.remove();
    document.body.prepend(element("section", {id: "lesson-screen", "aria-label": "The lesson"}, say,
        element("div", {id: "stage"}, ringStage, stageCaption),
        element("div", {id: "dock"}, actionPanel, hint, outcome, element("div", {id: "offers"}, ...lesson.changes
            ? [...mayLead ? [crashButton] : [], networkActions] : [])),
        element("div", {id: "controls"}, backButton, nextButton, playButton, playSpeed,
                element("div", {id: "timeline"}, timeSlider, timeMarks), clockFace,
                ...host.isCompact ? [againButton, ...servers] : [showButton]),
        element("div", {id: "side"}, element("div", {id: "panel-buttons"}, ...panelButtons), boxPanel,
                ...panels.map(([, panel]) => panel)),
        ...host.isCompact ? [] : [element("div", {id: "about"}, element("h1", {id: "title"}, title),
            ...isChanged ? [element("p", {id: "changed"}, presentEdits.some(({kind}) => kind === "remove-all")
                ? "without its own faults" : "with your changes")] : [],
            ...lesson.changes ? [element("div", {id: "tools"}, ...tools)] : [], stepList,
            ...navigation())]), help);
    for (const part of [ringTools, ringCaption, ringNotes]) part.remove();
    for (const name of ["style", "viewBox"]) ringDrawing.removeAttribute(name);
    ringDrawing.setAttribute("role", "group");
    document.title = title;
    document.body.classList.add("is-lesson", ...host.isCompact ? ["is-compact"] : []);
    window.addEventListener("resize", fitScreen);
    fitScreen();
    for (const key of ["r", "f", "F", "l", "L", "s", "S", "/"]) delete keys[key];
    for (const [key, way] of Object.entries({ArrowRight: 1, PageDown: 1, ArrowLeft: -1, PageUp: -1})) {
        ringKeys[key] = keys[key] = () => stepOn(way);
    }
    Object.assign(keys, {v: showEnd, a: focusActions, u: () => undoButton.click(),
                         n: () => /** @type {?SVGElement} */ (ringDrawing.querySelector("[role=button]"))?.focus()});
}

/** After a request, the cursor goes to its answer if that comes at once, so that the next one does not overtake it.
 * @param {number} time @param {boolean} isRequest */
function goOnFrom(time, isRequest) {
    const client = edits[edits.length - 1]?.nodes?.[0];
    const answers = lesson.steps.filter((step) => isRequest && step.time >= time && step.time < time + PROMPT_US
        && step.nodes.some((node) => changes.nodes[node].target === client));
    const goal = Math.min(answers.pop()?.time ?? time, lesson.until);
    place.step = time === end ? endStep : countUntil(lesson.steps.map((step) => step.time), goal) - 1;
    pauseAt(time === end ? lesson.steps[endStep].time : goal);
}

/** It begins with something on its way, and begins again at its end unless the reader has added a fault. */
function playFirstScreen() {
    pauseAt(lesson.steps.find(({time}) => time >= openingEnd)?.time ?? 0);
    if (!prefersStill()) playFrom(player.time, 0);
    if (presentEdits.every(({time}) => time === undefined)) player.onEnd = playFirstScreen;
}

/** From each fault until a server begins to lead, unless another fault comes first.  A visitor will not wait long. */
function recoveries() {
    const faults = lesson.steps.filter(({look}) => look === "fault").map(({time}) => time);
    const leaders = lesson.labels.filter(([, , look]) => look === "leads").map(([time]) => time);
    return faults.flatMap((from, at) => {
        const until = leaders.find((time) => time > from) ?? Infinity;
        return until < (faults[at + 1] ?? end) ? [{from, until, ms: RECOVERY_MS}] : [];
    });
}

/** @param {?Instant} instant */
function openLesson(instant) {
    const handover = host.handover();
    if (instant?.isShown) sight.isShown = true;
    history.scrollRestoration = "manual";
    /* Another version may number the steps differently, so a step counts only at its own time. */
    if (instant?.step !== undefined && lesson.steps[instant.step]?.time === instant.time) {
        place.step = instant.step;
        pauseAt(instant.time);
    } else if (instant) {
        goOnFrom(Math.min(instant.time, end), (handover?.isRequest && !handover.isPlaying) ?? false);
    } else if (host.isCompact) {
        playFirstScreen();
    } else {
        goToStep(lesson.hidesEnd || harmStep < 0 ? 0 : harmStep);
    }
    window.scrollTo(0, 0);
    editStatus.replaceChildren(...changes.warnings.filter(({line}) => line > changes.ownLines).slice(-1)
        .map(({text}) => element("b", {}, text)));
    if (!handover) return;
    document.getElementById(handover.panel)?.click();
    for (const field of keptFields) field.value = handover.fields[field.id] ?? field.value;
    (document.getElementById(handover.focus) ?? ringStage).focus({preventScroll: true});
    if (handover.isPlaying && !player.isPlaying) playFrom(player.time, 0);
}

/** @param {number} time */
function drawLesson(time) {
    followTime();
    const atOnce = lesson.steps.flatMap(({time: when, look}, at) => when === time && look === "fault" ? [at] : []);
    stageMoment.isBeforeFault = !player.isPlaying && !place.event && atOnce[0] > place.step;
    drawStage(time, place.step);
    if (lesson.changes) makeRingClickable();
    if (player.drawnTime !== null) return;
    drawActions();
    drawVerdict();
    drawSteps();
    drawTimeline();
    drawBoxes(time);
    if (!nodePanel.hidden) drawNodeList(time);
    if (data.logs && !logPanel.hidden) drawLogs(time);
    loadButton.toggleAttribute("disabled", moments.some((at) => Math.abs(at - player.time) <= data.limits.near));
    const step = lesson.steps[place.step + 1]?.time === cursorTime() ? place.step : undefined;
    if (!isAsking) host.keep({time: cursorTime(), step, isShown: sight.isShown && lesson.hidesEnd});
}

const linkedInstant = host.instant(); /* the first drawing replaces it */
Object.assign(view, {isLesson: true, hidesLater: () => !sight.isShown});
layOutLesson();
if (lesson.changes) takeClicks();
view.drawLesson = drawLesson;
Object.assign(player, {namedRows: rowsOfStep, quickParts: [{from: 0, until: openingEnd - 1, ms: OPENING_MS},
                                                           ...host.isCompact ? recoveries() : []],
                       toldTimes: lesson.steps.slice(1).map(({time}) => time).filter((time) => time >= openingEnd)});
showPanel(hasWrites ? 0 : panels.findIndex(([, panel]) => panel === nodePanel));
openLesson(linkedInstant);
