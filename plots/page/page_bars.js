/* The operations of the clients, as bars.  plots/page/page_bars.h says what the numbers are. */

/** @typedef {object} Bar
 * @property {number} time  of the invocation
 * @property {number} until  Infinity if it is open
 * @property {number} lane
 * @property {number} from  a column
 * @property {number} to
 * @property {number} outcome
 * @property {number} mark
 * @property {boolean} followsGap
 * @property {string} label
 * @property {string} words
 * @property {string} place
 */

const BARS_OUTCOMES = ["ok", "failed", "unknown", "pending"];
const BARS_OUTCOME_MEANINGS = ["", "failed, so it had no effect", "it may take effect, even later", "never answered"];
const BARS_MARKS = ["", "bars-named", "bars-wrong"];
const BARS_STILL_MARKS = ["", "cause", "harm"];
const BARS_STILL_LETTERS = 50; /* so many fit side by side next to the first picture */
const BARS_LANES_MAX = 14, BARS_FURTHER_LANES_MAX = 3; /* the latter are for operations that overlap */

/** @returns {Bar[]} in the order of invocation */
function barsRead() {
    let from = 0;
    return groups(data.bars.all, 11, (time, at) => {
        const [, length, lane, step, width, outcome, mark, gap, label, words, place] = data.bars.all.slice(at, at + 11);
        from += step;
        return {time, until: length < 0 ? Infinity : time + length, lane, from, to: from + width, outcome, mark,
                followsGap: gap === 1, label: texts[label], words: texts[words || label], place: texts[place]};
    });
}

/** @param {Bar} bar */
const barsClient = (bar) => texts[data.bars.lanes[bar.lane]];

/** @param {Bar} bar */
const barsClasses = (bar) => `bars-${BARS_OUTCOMES[bar.outcome]} ${BARS_MARKS[bar.mark]}`;

/** @param {Bar} bar */
function barsDescribe(bar) {
    const length = bar.until === Infinity ? "" : ` for ${roughly(bar.until - bar.time)}`;
    const mark = bar.mark === 0 ? "" : `; ${texts[data.bars.meanings[bar.mark - 1]]}`;
    return `${barsClient(bar)}: ${bar.words} (${bar.place || `from ${seconds(bar.time)}${length}`})${mark}`;
}

/** Explains the looks that occur among these bars.
 * @param {Bar[]} bars @param {string} more */
function barsLegend(bars, more) {
    const marks = [1, 2].filter((mark) => bars.some((bar) => bar.mark === mark));
    const outcomes = [1, 2, 3].filter((outcome) => bars.some((bar) => bar.outcome === outcome));
    return element("p", {class: "bars-legend"},
        ...marks.map((mark) => element("span", {class: BARS_MARKS[mark]}, texts[data.bars.meanings[mark - 1]])),
        ...outcomes.map((outcome) => element("span", {class: `bars-${BARS_OUTCOMES[outcome]}`}, element("i"), BARS_OUTCOME_MEANINGS[outcome])),
        element("span", {}, more));
}

/** Draws the marked bars for the first screen, with the elements that page_add_still_bars() uses.
 * @param {Bar[]} marked */
function barsStill(marked) {
    const columns = [...new Set(marked.flatMap((bar) => [bar.from, bar.to]))].sort((a, b) => a - b);
    const lanes = [...new Set(marked.map((bar) => bar.lane))].sort((a, b) => a - b);
    const clients = lanes.map((lane, row) =>
        element("li", {class: "bars-client", style: `--lane:${row + 1}`, "aria-hidden": "true"}, element("b", {}, texts[data.bars.lanes[lane]])));
    const items = marked.map((bar) => element("li",
        {class: `${barsClasses(bar)} ${BARS_STILL_MARKS[bar.mark]}`,
         style: `--lane:${lanes.indexOf(bar.lane) + 1};--from:${columns.indexOf(bar.from)};--to:${columns.indexOf(bar.to)}`},
        element("div", {}, element("b", {}, barsClient(bar)), " ", element("span", {}, marked.length > 4 ? bar.label : bar.words), " ",
            element("small", {}, seconds(bar.time))), element("i")));
    const fitsLanes = marked.reduce((sum, bar) => sum + bar.words.length, 0) <= BARS_STILL_LETTERS;
    return element("div", {},
        element("ol", {class: `bars-still${fitsLanes ? " bars-lanes" : ""}`, style: `--intervals:${columns.length - 1}`}, ...clients, ...items),
        barsLegend(marked, "Each bar runs from invocation to return."));
}

/** Draws all bars.  Columns become the style sheet's unit `ch`, so that labels fit in any monospaced font.
 * @param {Bar[]} bars */
function barsSheet(bars) {
    const tracks = data.bars.lanes.map(() => element("ol"));
    const drawn = bars.map((bar, index) => tracks[bar.lane].appendChild(element("li",
        {class: barsClasses(bar), style: `left:${bar.from}ch;width:${bar.to - bar.from}ch`, title: barsDescribe(bar), "data-index": index},
        element("span", {}, bar.label))));
    const lanes = tracks.map((/** @type {HTMLElement} */ track, /** @type {number} */ lane) =>
        element("div", {class: "bars-lane"}, element("b", {}, texts[data.bars.lanes[lane]]), track));
    const axis = element("div");
    for (let at = 0; at < data.bars.ticks.length; at += 2) {
        axis.append(element("span", {style: `left:${data.bars.ticks[at]}ch`}, texts[data.bars.ticks[at + 1]]));
    }
    /** @param {string} name @param {number} column */
    const line = (name, column) => element("i", {class: name, style: `--column:${column}`});
    const cursor = line("bars-cursor", 0);
    const names = Math.max(...data.bars.lanes.map((/** @type {number} */ name) => texts[name].length));
    const sheet = element("div", {class: "bars-sheet", style: `--right:${data.bars.right};--letters:${names}`},
        element("div", {class: "bars-axis", "aria-hidden": "true"}, element("b"), axis), ...lanes,
        ...bars.filter((bar) => bar.followsGap).map((bar) => line("bars-gap", bar.from - 2)), cursor);
    return {sheet, drawn, lanes, axis, cursor};
}

/** A lane is then hidden while none of its bars is in view. */
const barsAreCrowded = () => data.bars.lanes.length
    > Math.min(BARS_LANES_MAX, new Set(data.bars.lanes).size + BARS_FURTHER_LANES_MAX);

/** @param {Bar[]} bars */
function barsNote(bars) {
    const all = data.bars.total;
    const where = bars.some((bar) => bar.mark > 0) ? "the marked ones" : "where the report opens";
    return "The axis keeps the order of events, not their distances in time. Click a bar, or use the arrow keys." +
        (bars.length < all ? ` The report has ${bars.length} of ${all} operations: those nearest to ${where}, up to ${data.bars.atOnce} at once for a client.` : "") +
        (bars.some((bar) => bar.followsGap) ? " A double line stands where many are left out." : "") +
        (barsAreCrowded() ? " Only clients with a bar in view are listed." : "");
}

function barsAdd() {
    const bars = barsRead();
    const marked = bars.filter((bar) => bar.mark > 0);
    const {sheet, drawn, lanes, axis, cursor} = barsSheet(bars);
    const isCrowded = barsAreCrowded();
    const frame = element("div", {class: `bars-frame${isCrowded ? " bars-crowded" : ""}`, tabindex: 0, role: "group",
                                  "aria-label": "The operations of each client. The arrow keys choose one."}, sheet);
    const status = element("p", {class: "bars-status", role: "status"});
    /* Each invocation and return ties a time to a column. */
    const events = bars.flatMap((bar, index) => [{time: bar.time, column: bar.from, index}, {time: bar.until, column: bar.to, index}])
        .sort((a, b) => a.column - b.column).filter((event) => event.time !== Infinity);
    const times = events.map((event) => event.time);
    let chosen = 0, shownTime = NaN, shownWidth = 0, isChoosing = false;

    /** Returns the width of a column, and how many columns are in view. */
    function measure() {
        const letter = axis.offsetWidth / data.bars.right;
        return {letter, count: (frame.clientWidth - axis.offsetLeft) / letter};
    }

    function hideEmptyLanes() {
        const {letter, count} = measure(), first = frame.scrollLeft / letter;
        const used = new Set(bars.filter((bar) => bar.to > first && bar.from < first + count).map((bar) => bar.lane));
        for (let lane = 0; lane < lanes.length; lane++) lanes[lane].hidden = !used.has(lane);
    }

    /** Scrolls to these columns unless they are in view.  If they do not fit, it shows the last ones.
     * @param {number} from @param {number} to */
    function reveal(from, to) {
        const {letter, count} = measure(), first = frame.scrollLeft / letter;
        if (from < first || to > first + count - 1) frame.scrollLeft = Math.max((from + to - count) / 2, to + 1 - count) * letter;
        if (isCrowded) hideEmptyLanes();
        const top = lanes[bars[chosen].lane].offsetTop;
        if (top < frame.scrollTop + 2 * axis.offsetHeight || top > frame.scrollTop + frame.clientHeight - 3 * axis.offsetHeight) {
            frame.scrollTop = top - frame.clientHeight / 2;
        }
    }

    /** @param {number} index @param {number} column  where the cursor stands */
    function point(index, column) {
        drawn[chosen].classList.remove("bars-chosen");
        chosen = index;
        drawn[chosen].classList.add("bars-chosen");
        status.textContent = barsDescribe(bars[chosen]);
        cursor.style.setProperty("--column", String(column));
    }

    /** Moves the cursor to the return of a bar, or to its invocation if it is open.
     * @param {number} index */
    function chooseBar(index) {
        const bar = bars[index], isOpen = bar.until === Infinity;
        isChoosing = true;
        goTo(isOpen ? bar.time : bar.until);
        isChoosing = false;
        point(index, isOpen ? bar.from : bar.to);
    }

    function drawCursor() {
        const isSame = view.time === shownTime && frame.clientWidth === shownWidth;
        [shownTime, shownWidth] = [view.time, frame.clientWidth];
        if (isSame || isChoosing) return;
        const passed = countUntil(times, view.time), event = events[Math.max(passed - 1, 0)], next = events[passed];
        const isOutside = passed === 0 || !next || (bars[next.index].followsGap && next.column === bars[next.index].from);
        const column = event.column + Math.sign(view.time - event.time); /* between two events, unless it is at one */
        /* Where the page opens, the view shows as many of the marked bars as fit. */
        const shown = marked.length > 0 && Math.abs(view.time - data.opens) <= 1 ? marked : [];
        if (shown.length === 0) {
            point(event.index, column);
            if (isOutside && view.time !== event.time && bars.length < data.bars.total) status.textContent = "The report has no operations at the cursor.";
            reveal(column - 1, column + 1);
            return;
        }
        const last = shown.find((bar) => bar.mark === 2) || shown[shown.length - 1];
        const to = last.until === Infinity ? last.from + last.label.length + 4 : last.to;
        point(bars.indexOf(last), column);
        reveal(shown.find((bar) => to - bar.from < measure().count)?.from ?? to - last.label.length, to);
    }

    frame.addEventListener("click", (event) => {
        const item = /** @type {Element} */ (event.target).closest("[data-index]");
        if (item) chooseBar(Number(item.getAttribute("data-index")));
    });
    frame.addEventListener("keydown", (event) => {
        /** @type {Record<string, number>} */
        const moves = {ArrowRight: 1, ArrowDown: 1, ArrowLeft: -1, ArrowUp: -1, PageDown: 20, PageUp: -20, Home: -Infinity, End: Infinity};
        if (!(event.key in moves) || event.ctrlKey || event.metaKey || event.altKey) return;
        event.preventDefault();
        event.stopPropagation();
        chooseBar(Math.min(Math.max(chosen + moves[event.key], 0), bars.length - 1));
        const bar = bars[chosen];
        reveal(bar.from, bar.until === Infinity ? bar.from + bar.label.length + 4 : bar.to);
    });
    /* A reader who has scrolled away may ask for the same time again. */
    const forgetTime = () => { shownTime = NaN; };
    timeTools.addEventListener("click", forgetTime, true);
    document.addEventListener("keydown", forgetTime, true);
    if (isCrowded) frame.addEventListener("scroll", hideEmptyLanes);
    document.body.classList.toggle("bars-untimed", !data.bars.timed);
    addPicture({name: "bars", title: "Operations of the clients", draw: drawCursor, harm: data.bars.harm ? () => barsStill(marked) : undefined,
                content: element("div", {}, frame, status, barsLegend(bars, barsNote(bars)))});
}

if (data.bars) barsAdd();
