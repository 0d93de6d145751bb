/* The editor of a scenario, with the sweep over its seeds and the search for a failure. */

const SEEDS = 100, SENTENCES_MAX = 6;
const WITHOUT_FAULTS = '{"edits":[{"kind":"remove-all"}]}';
const FIRST_TEXT = "title    My scenario\n\nservers  3\nclients  2\nworkload register rate=20/s\n\n"
    + "at 2s    crash leader for 5s\n\nrun for  10s\n";

const editor = /** @type {HTMLTextAreaElement} */ (byId("text"));
const seedField = /** @type {HTMLInputElement} */ (byId("seed"));

const DRAFT_KEY = "zksim-draft";
const draft = {
    isTyped: false, /* the user has changed the editor's text */
    /** @type {{text: string, seed?: string}[]} typed texts that others have replaced, the latest last */ replaced: [],
};

/** Strings become text, and never markup.
 * @param {string} name @param {object} properties @param {(Node | string)[]} children */
function make(name, properties, ...children) {
    const made = Object.assign(document.createElement(name), properties);
    made.append(...children);
    return made;
}

/** @param {number} count @param {string} noun */
const counted = (count, noun) => `${count} ${noun}${count === 1 ? "" : "s"}`;

/* ---- the text ---- */

/** @param {number} [marked] */
function drawNumbers(marked) {
    byId("numbers").replaceChildren(...editor.value.split("\n").map((line, at) => {
        const row = make(at + 1 === marked ? "mark" : "div", {}, line);
        row.dataset.line = `${at + 1}`;
        return row;
    }));
    byId("numbers").querySelector("mark")?.scrollIntoView({block: "center"});
}

/** @param {string} [message]  as the command line words it */
function showError(message) {
    const line = Number(/^scenario\.scn:(\d+)/.exec(message ?? "")?.[1]), lines = editor.value.split("\n");
    byId("error").hidden = message === undefined || message === STOPPED;
    byId("error").textContent = message ?? "";
    if (line <= lines.length) {
        const from = lines.slice(0, line - 1).reduce((sum, text) => sum + text.length + 1, 0);
        editor.focus();
        editor.setSelectionRange(from, from + lines[line - 1].length);
    }
    drawNumbers(line);
}

/** Results of another text would mislead. */
function textChanged() {
    stopSimulator();
    for (const id of ["seeds", "seed-summary", "found"]) byId(id).replaceChildren();
    showError();
}

/** @param {string} text @param {string} [seed] */
function setText(text, seed) {
    seedField.value = seed ?? "";
    if (editor.value === text) return;
    editor.value = text;
    textChanged();
}

/** What was typed can then be brought back.
 * @param {string} text @param {string} [seed] */
function replaceText(text, seed) {
    if (editor.value !== text) {
        if (draft.isTyped) draft.replaced.push({text: editor.value, seed: typedSeed()});
        draft.isTyped = false;
    }
    setText(text, seed);
    keepDraft();
}

function restoreText() {
    const earlier = draft.replaced.pop();
    if (!earlier) return;
    if (draft.isTyped) draft.replaced.unshift({text: editor.value, seed: typedSeed()});
    draft.isTyped = true;
    setText(earlier.text, earlier.seed);
    keepDraft();
}

/** A browser may refuse the storage.  The address then keeps the text, but only after a pause in typing. */
function keepDraft() {
    byId("restore").hidden = draft.replaced.length === 0;
    try {
        sessionStorage.setItem(DRAFT_KEY, JSON.stringify({...draft, text: editor.value, seed: typedSeed()}));
    } catch {
        return;
    }
}

function loadDraft() {
    try {
        const {text, seed, isTyped, replaced} = JSON.parse(sessionStorage.getItem(DRAFT_KEY) ?? "");
        Object.assign(draft, {isTyped, replaced});
        setText(text, seed);
    } catch {
        setText(FIRST_TEXT);
    }
    keepDraft();
}

function saveText() {
    const seed = typedSeed(), end = editor.value.endsWith("\n") ? "" : "\n";
    const command = seed === undefined ? "" : `${end}\n# zksim run scenario.scn --seed ${seed}\n`;
    const href = URL.createObjectURL(new Blob([editor.value + command], {type: "application/octet-stream"}));
    make("a", {download: "scenario.scn", href}).click();
}

const typedSeed = () => seedField.value.trim() || undefined;

/** @param {Place} place */
const runFromEditor = async (place) => showError((await goTo(place)).error);

/** @param {Place} place @param {string} label @param {object} [properties] */
const runButton = (place, label, properties) =>
    make("button", {type: "button", onclick: () => runFromEditor(place), ...properties}, label);

/* ---- seeds ---- */

/** @param {Run[]} runs @param {string} text */
function seedSummary(runs, text) {
    /** @type {Map<string, Run[]>} */
    const kinds = new Map();
    for (const run of runs.filter(({headline}) => headline !== null)) {
        const kind = !run.violation ? `Not as the scenario expects (${run.headline})`
            : `${run.violation} is violated${run.isExpected ? ", as the scenario expects" : ""}`;
        kinds.set(kind, [...kinds.get(kind) ?? [], run]);
    }
    const partial = runs.filter(({gaps}) => gaps);
    const found = kinds.size === 0 ? [make("p", {}, `No violation in ${counted(runs.length, "seed")}.`)]
        : [...kinds].map(([kind, [{seed}, ...more]]) => make("p", {},
            `${kind}: ${more.length + 1} of ${counted(runs.length, "seed")}. `,
            runButton({text, seed}, `Open seed ${seed}`)));
    return partial.length === 0 ? found : [...found, make("p", {},
        `Not all was checked in ${counted(partial.length, "seed")}. In seed ${partial[0].seed}, ${partial[0].gaps}.`)];
}

async function trySeeds() {
    const text = editor.value, runs = /** @type {Run[]} */ ([]);
    showError();
    for (const id of ["seeds", "seed-summary"]) byId(id).replaceChildren();
    const {error} = await askSimulator({do: "seeds", text, count: SEEDS}, (run) => {
        const sign = run.violation ? "✗" : run.isExpected ? "" : "?";
        runs.push(run);
        byId("seeds").append(runButton({text, seed: run.seed}, sign + run.seed,
            {className: run.violation || !run.isExpected ? "fails" : "", title: run.headline ?? "no violation"}));
        byId("seed-summary").replaceChildren(...seedSummary(runs, text));
    });
    if (error !== STOPPED) showError(error);
    else if (runs.length > 0 && editor.value === text) {
        byId("seed-summary").append(make("p", {}, `It was stopped after ${runs.length} of ${SEEDS} seeds.`));
    }
}

/* ---- the search ---- */

/** @param {Answer} answer @param {string} fault */
function searchSummary({run, runs = 0, points = 0, seeds = 0, isComplete, gaps}, fault) {
    const bounds = make("p", {}, `The search by replay made ${counted(runs, "run")}. ${points} of them got ${fault}, `
        + `each at another point in the runs of up to ${counted(seeds, "seed")}. Of a step that recurs, it takes the `
        + "first visits and then ever fewer.", gaps ? ` Not all was checked: ${gaps}.` : "");
    if (run) {
        return [make("p", {}, make("b", {}, `✗ ${run.headline}`)),
                ...(run.faults ? run.sentences : ["It fails without any added fault."])
                    .slice(0, SENTENCES_MAX).map((sentence) => make("p", {}, sentence)),
                ...run.faults ? [make("details", {}, make("summary", {}, "The added line"),
                                      make("pre", {}, run.faults))] : [],
                make("p", {}, runButton({text: run.text, seed: run.seed}, "Open this run",
                                        {id: "open-found", className: "main"})),
                ...run.faults ? [bounds] : []];
    }
    return points === 0 ? [make("p", {}, `Nothing was checked, because no point of this run can get ${fault}.`)]
        : [make("p", {}, make("b", {}, "No failure was found.")), bounds,
           make("p", {}, isComplete ? "" : "It reached its limit before the last point. ",
                "That is no proof: 'zksim explore scenario.scn' also tries other orders of events, and more faults.")];
}

async function searchFaults() {
    const [{value: budget, text: fault}] = /** @type {HTMLSelectElement} */ (byId("budget")).selectedOptions;
    const edits = /** @type {HTMLInputElement} */ (byId("without-faults")).checked ? WITHOUT_FAULTS : undefined;
    showError();
    byId("found").replaceChildren();
    const answer = await askSimulator({do: "search", text: editor.value, seed: typedSeed(), edits, budget});
    if (answer.error === undefined) byId("found").replaceChildren(...searchSummary(answer, fault));
    else if (answer.error !== STOPPED) showError(answer.error);
    byId("found").scrollIntoView({block: "nearest"});
}

function setUpWorkbench() {
    loadDraft();
    editor.oninput = () => {
        draft.isTyped = true;
        keepDraft();
        textChanged();
    };
    seedField.oninput = keepDraft;
    byId("restore").onclick = restoreText;
    byId("run").onclick = () => runFromEditor({text: editor.value, seed: typedSeed()});
    byId("try-seeds").onclick = trySeeds;
    byId("search").onclick = searchFaults;
    byId("download").onclick = saveText;
}
