/* Only in a lesson: the logs, nodes, queue, resource and scenario that stand beside the cluster. */

const ENTRY_WIDTH = 84, LOG_NAME_WIDTH = 96;

/* ---- the logs ---- */

/** @param {LogRun} run @param {number} column */
const entryText = (run, column) => lesson.entries[[column, run.term, run.variant].join()];

/** The last columns in which some node has, or has lost, a write.
 * @param {number} most */
function columnsWithWrites(most) {
    const columns = new Set();
    for (const run of logsAllRuns()) {
        for (let column = run.until - 1, count = 0; column >= run.from && count < most; column--) {
            if (entryText(run, column) !== undefined) count += Number(columns.add(column).size > 0);
        }
    }
    const lost = logsNodes.flatMap((node) => logsWithin(node, LOGS_LOST, {from: 0, until: Infinity}))
        .flatMap((run) => [...columns].filter((column) => run.from <= column && column < run.until));
    const wanted = [...sortedOnce(lost).slice(-2), ...sortedOnce([...columns]).reverse()];
    return sortedOnce([...new Set(wanted)].slice(0, most));
}

/** @param {number} node @param {number} column */
function entryCell(node, column) {
    return element("td", {}, ...[LOGS_LOST, LOGS_HELD].flatMap((layer) => {
        const [run] = logsWithin(node, layer, {from: column, until: column + 1});
        const [text, brief] = (run && entryText(run, column)) || [];
        if (!text || (run.marks & LOGS_SKIPPED) !== 0) return [];
        const state = layer === LOGS_LOST ? "dropped" : run.marks & LOGS_COMMITTED ? "committed" : "proposed";
        return [element(layer === LOGS_LOST ? "del" : "span",
                        {class: `entry-box is-${state}`, title: `${text}: ${state}`},
                        fitting([text, brief], ENTRY_WIDTH - 6, true))];
    }));
}

const logPanel = element("div", {id: "lesson-logs", tabindex: 0, role: "group", "aria-label": "The logs"});

/** @param {number} time */
function drawLogs(time) {
    logsMoveTo(time);
    const columns =
        columnsWithWrites(Math.max(Math.floor((logPanel.clientWidth - LOG_NAME_WIDTH) / (ENTRY_WIDTH + 4)), 1));
    logPanel.replaceChildren(
        element("table", {}, element("tr", {}, element("th", {}, logsHaveZxids ? "zxid" : "entry"),
                                     ...columns.map((column) => element("th", {scope: "col"}, logsName(column).plain))),
                ...logsNodes.map((node) =>
          element("tr", {class: logsState(node).marks === 0 ? "" : "is-down"},
            element("th", {scope: "row"}, `${nodes[node].name} ${ringSigns[lookAt(node, time)] ?? ""}`),
            ...columns.length === 0 ? [element("td", {}, "no write yet")]
                : columns.map((column) => entryCell(node, column))))),
        element("p", {}, lesson.lacksEntries ? "Only the first writes are shown." : "",
                element("span", {class: "entry-box is-proposed"}, "not committed"),
                element("span", {class: "entry-box is-committed"}, "committed"),
                element("del", {class: "entry-box is-dropped"}, "dropped")));
}

/* ---- the nodes ---- */

const nodePanel = element("div", {id: "lesson-nodes", tabindex: 0, role: "group", "aria-label": "The nodes"});

/** @param {number} time */
function drawNodeList(time) {
    replaceIfChanged(nodePanel, [...stageMembers, ...cornerClients].flatMap((node) =>
        [element("b", {}, nodes[node].name), element("span", {}, nodeFacts(node, time))]));
}

/* ---- a lock ---- */

const boxPanel = element("div", {id: "boxes"});

/** @param {number} time */
function drawBoxes(time) {
    const shown = [true, false].flatMap((isQueue) =>
        lesson.boxes.filter((box) => (box.look === "queue") === isQueue && box.time <= time).slice(-1));
    replaceIfChanged(boxPanel, shown.filter((box) => box.title !== null).map((box) =>
        element("div", {class: `is-${box.look}`}, element("b", {}, `${box.title}:`),
                ...box.items.map((item) => element("span", {}, item)))));
}

/* ---- the scenario ---- */

/** Expectations would give the end away.
 * @param {Lesson["lines"][0]} shown */
function scenarioLine({line, words, isRemoved, isExpectation}) {
    const isAdded = line > changes.ownLines;
    const removable = changes.removable.find((one) => one.line === line);
    const remove = namedButton(`remove-${line}`, "✕",
                               () => changeTo([...edits, {kind: "remove", text: removable?.text}]));
    remove.setAttribute("aria-label", `Remove ${words}`);
    return [element("div", {class: isExpectation ? "of-the-end" : ""},
                    element(isRemoved ? "del" : isAdded ? "ins" : "span", {}, words), ...removable ? [remove] : []),
            ...changes.warnings.filter((warning) => removable && warning.line === line)
                .map((warning) => element("p", {class: "ring-fault"}, warning.text))];
}

const scenarioPanel = element("div", {id: "scenario", tabindex: 0, role: "group", "aria-label": "The scenario"},
                              ...lesson.lines.flatMap(scenarioLine),
                              element("p", {id: "identity"}, `seed ${lesson.seed}, digest ${lesson.digest}`));

/* ---- one of them at a time ---- */

const hasWrites = Object.keys(lesson.entries).length > 0;

/** @type {[string, HTMLElement][]} */
const panels = [["Nodes", nodePanel], ["Scenario", scenarioPanel]];
if (data.logs && (hasWrites || lesson.changes)) panels.unshift(["Logs", logPanel]);

const panelButtons = panels.map(([name], at) => element("button",
    {type: "button", id: `show-${name.toLowerCase()}`, click: () => showPanel(at)}, name));

/** @param {number} shown */
function showPanel(shown) {
    panels.forEach(([, panel], at) => {
        panel.hidden = at !== shown;
        panelButtons[at].setAttribute("aria-pressed", String(at === shown));
    });
    scenarioPanel.scrollTop = scenarioPanel.scrollHeight;
    chooseAgain();
}
