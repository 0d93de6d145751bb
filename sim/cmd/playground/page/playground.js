/* Goes from place to place (link.js), so that the address always holds what is shown, and Back undoes. */

/** @typedef {{name: string, title: string, summary: string, scenario: string, text: string, fails: boolean,
 *     isCure: boolean}} Exhibit  the module reads its other members */
/** @typedef {{version: string, first: string, lessons: Exhibit[], library: Scenario[]}} Contents  see ../contents.c */

const NO_EDITS = '{"edits":[]}';
const KEEP_MS = 100, COPIED_MS = 5000;

const shown = {
    /** @type {Contents} */ contents: {version: "", first: "", lessons: [], library: []},
    /** @type {Place} */ place: {},
    /** @type {Answer} of the run in the frame */ answer: {},
    moves: 0, /* a move that has waited for its run gives way to a later one */
    keeping: 0, /* the timer that puts the instant into the address */
};

function beginMove() {
    stopSimulator();
    const move = ++shown.moves;
    return () => move === shown.moves;
}

/** @param {(Node | string)[]} parts */
const notice = (...parts) => byId("notice").replaceChildren(...parts);

/** @param {Place} place */
const isHome = ({lesson, text}) => lesson === undefined && text === undefined;

/** @param {Place} place */
const addressOf = (place) => isHome(place) && place.edits === undefined ? hashOf({anchor: place.anchor})
    : hashOf({...place, version: shown.contents.version});

/** What is too long for the address goes into the entry of the browser's history, so Back and a reload still work.
 * @param {"pushState" | "replaceState"} how @param {Place} place */
function remember(how, place) {
    const hash = addressOf(place);
    if (hash.length > LINK_MAX) history[how](place, "", NO_LINK); else history[how](null, "", hash);
}

/** @param {Place} place @returns {Promise<Answer>} */
async function pageOf({lesson, text, seed, edits}) {
    const exhibit = shown.contents.lessons.find(({name}) => name === lesson);
    if (lesson !== undefined && !exhibit) return {error: "the gallery of this version has no such lesson"};
    return askSimulator({do: "page", text: exhibit?.text ?? text ?? shown.contents.first, seed, edits, exhibit});
}

/** The interface Host of plots/page/page_host.js.
 * @param {Place} place @param {?object} handover */
const hostOf = (place, handover) => ({
    isCompact: isHome(place),
    instant: () => place.instant ?? null,
    /** @param {Instant} instant */
    keep(instant) {
        if (shown.place !== place || (isHome(place) && place.edits === undefined)) return;
        place.instant = instant;
        clearTimeout(shown.keeping); /* browsers limit how often the address may change */
        const move = shown.moves, isStill = () => shown.moves === move && shown.place === place;
        shown.keeping = setTimeout(() => isStill() && remember("replaceState", place), KEEP_MS);
    },
    handover: () => handover,
    /** @param {?string} page @param {string} request @param {?Instant} instant @param {?object} next */
    async open(page, request, instant, next) {
        const subject = page === null ? {...place, anchor: undefined} : {lesson: page.replace(/\.html$/, "")};
        const {error} = await goTo({...subject, edits: request === NO_EDITS ? undefined : request, instant}, next);
        return error ?? "";
    },
});

/** @param {string} shownId */
function showView(shownId) {
    for (const id of ["home", "view", "workbench"]) byId(id).hidden = id !== shownId;
    byId("to-workbench").ariaCurrent = String(shownId === "workbench");
    byId("to-gallery").ariaCurrent = String(shownId !== "workbench");
    if (shownId !== "home") byId("cluster").replaceChildren(); /* or else it would go on playing */
}

/** @param {Place} place @param {Answer} answer @param {?object} handover */
function show(place, answer, handover) {
    Object.assign(shown, {place: Object.assign(place, {seed: answer.seed}), answer});
    notice("");
    showView(isHome(place) ? "home" : "view");
    if (place.edits === undefined) document.getElementById(`card-${place.anchor}`)?.scrollIntoView({block: "center"});
    showFrame(byId(isHome(place) ? "cluster" : "view"), answer.page ?? "", {host: hostOf(place, handover),
        follow: (name, anchor) => follow(name === "index" ? {anchor} : {lesson: name})});
}

/** If the run fails, nothing changes.
 * @param {Place} place @param {?object} [handover] @returns {Promise<Answer>} */
async function goTo(place, handover = null) {
    const isLatest = beginMove();
    const answer = await pageOf(place);
    if (!isLatest()) return {error: STOPPED};
    if (answer.error === undefined) {
        if (!byId("workbench").hidden) remember("replaceState", editorPlace());
        show({...place}, answer, handover);
        remember("pushState", shown.place);
    }
    return answer;
}

/** @param {Place} place */
async function follow(place) {
    const {error} = await goTo(place);
    if (error !== undefined && error !== STOPPED) notice(`Nothing was opened: ${error}.`);
}

/** @returns {Place} */
const editorPlace = () => ({text: editor.value, seed: typedSeed(), isEditing: true});

/** What the user has typed stays, unless the text `prevails`.  A button then offers the other text.
 * @param {Place} place @param {boolean} [prevails] */
function openWorkbench({text, seed}, prevails = false) {
    if (text !== undefined && (prevails || !draft.isTyped)) {
        replaceText(text, seed);
    } else if (text !== undefined && text !== editor.value) {
        notice("Your text is kept. ", make("button", {type: "button", id: "take-text", onclick: () => {
            notice();
            openWorkbench({text, seed}, true);
        }}, "Edit the other scenario"));
    }
    shown.place = editorPlace();
    showView("workbench");
    drawNumbers();
}

/** @param {boolean} isNew  the user has followed a link, and has neither reloaded the page nor gone back */
async function openLink(isNew) {
    const isLatest = beginMove(), {version} = shown.contents;
    /** @type {Place} */
    const place = history.state ? {...history.state} : placeOf(location.hash);
    const answer = place.isEditing ? {} : await pageOf(place);
    if (!isLatest()) return;
    if (place.isEditing || (answer.error !== undefined && place.text !== undefined)) {
        notice();
        const before = editor.value;
        openWorkbench(place, isNew || (answer.error !== undefined && answer.error !== STOPPED));
        if (editor.value !== before) draft.isTyped = true; /* somebody has typed what the address holds */
        keepDraft();
        showError(answer.error);
    } else if (answer.error !== undefined) {
        throw new Error(`This link cannot be opened: ${answer.error}.`);
    } else {
        show(place, answer, null);
    }
    if (place.version !== undefined && place.version !== version) {
        notice(`This link is from zksim ${place.version.slice(0, 40)}, and this is ${version}. The run may differ.`);
    }
}

/** @param {boolean} isNew */
const openAddress = (isNew) => openLink(isNew).catch(async (error) => {
    const answer = await pageOf({});
    if (answer.error === undefined) show({}, answer, null);
    notice(error.message);
});

/** Where the page gets no clipboard, it shows the link. */
function copyLink() {
    const hash = addressOf(byId("workbench").hidden ? shown.place : editorPlace());
    if (hash.length > LINK_MAX) {
        notice(`Nothing was copied: this scenario is ${TOO_LONG}. Save it, and send the file.`);
        return;
    }
    const value = location.href.split("#")[0] + hash;
    const field = /** @type {HTMLInputElement} */ (make("input", {value, readOnly: true, ariaLabel: "The link"}));
    const isLocal = location.protocol === "file:";
    const copied = () => {
        notice(isLocal ? "Copied. Whoever has this file elsewhere pastes the link under About." : "Copied.");
        setTimeout(() => byId("notice").childElementCount > 0 || notice(), COPIED_MS);
    };
    Promise.resolve().then(() => navigator.clipboard.writeText(value)).then(copied, () => {
        notice(field);
        field.select();
    });
}

function setUpBar() {
    const about = /** @type {HTMLDialogElement} */ (byId("about")),
          pasted = /** @type {HTMLInputElement} */ (byId("pasted"));
    byId("version").textContent = shown.contents.version;
    byId("to-gallery").onclick = (event) => {
        event.preventDefault();
        follow({});
    };
    byId("to-workbench").onclick = () => {
        if (!byId("workbench").hidden) return;
        beginMove();
        notice();
        const run = isHome(shown.place) ? {} : shown.answer;
        openWorkbench(run, run.text === editor.value); /* the same text takes the seed of that run */
        remember("pushState", shown.place);
    };
    let typing = 0; /* browsers limit how often the address may change */
    const rememberSoon = () => {
        clearTimeout(typing);
        typing = setTimeout(() => byId("workbench").hidden || remember("replaceState", editorPlace()), 500);
    };
    for (const field of [editor, seedField]) field.addEventListener("input", rememberSoon);
    byId("copy").onclick = copyLink;
    byId("stop").onclick = stopSimulator;
    byId("to-about").onclick = () => about.showModal();
    byId("close-about").onclick = () => about.close();
    byId("show-licences").ontoggle = async () =>
        byId("licence-text").replaceChildren(await unpacked("licences").text());
    pasted.onchange = () => {
        about.close();
        location.hash = pasted.value.replace(/\s/g, "").replace(/^[^#]*#/, "");
        pasted.value = "";
    };
}

async function start() {
    shown.contents = await unpacked("contents").json();
    setUpWorkbench();
    setUpLibrary(shown.contents, replaceText);
    setUpCards(shown.contents.lessons, follow);
    setUpBar();
    window.addEventListener("popstate", () => openAddress(false));
    const [arrival] = /** @type {PerformanceNavigationTiming[]} */ (performance.getEntriesByType("navigation"));
    await openAddress(arrival?.type === "navigate");
}

start().catch((error) => notice(`The playground needs a browser of 2023 or later (${error}).`));
