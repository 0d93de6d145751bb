/* The live part of the page that `zksim report` writes: moving through the run, and the tools above the diagram.
 *
 * It comes after three others, in one script (PAGE_SCRIPTS in the Makefile):
 *   page_data.js     numbers -> rows, and what each node believes, by field
 *   page_diagram.js  choose(): rows that the reader wants to see -> items, one for each line; draw(): those in view, and a cursor
 *   page_beliefs.js  believe(): the side panel; drawOverview(): the whole run
 * Everything that is shown was decided and decoded by zksim.  Texts go into the page as text (textContent), never as HTML.  All of it follows `view`;
 * who changes it calls show().  `make lint` checks the types in the comments. */

/* ---- moving -------------------------------------------------------------------------------------------------------- */

const clock = element("output", {class: "clock"});

function show() {
    clock.textContent = seconds(view.time);
    scrollToCursor();
    draw();
    describeCursor();
    believe();
    drawOverview();
    for (const picture of pictures) picture.draw();
}

/** @param {number} index  of an item */
function goToItem(index) {
    view.at = Math.min(Math.max(index, 0), Math.max(view.items.length - 1, 0));
    if (view.items[view.at]) view.time = view.items[view.at].time;
    show();
}

/** The cursor stands on what the story names at that instant, or else on the last item that is not later.
 * @param {number} time */
function goTo(time) {
    const told = view.items.findIndex((item) => Math.abs(item.time - time) <= 1 && item.rows.some((row) => row.flags & STORY));
    view.at = told >= 0 ? told : Math.max(countUntil(view.items.map((item) => item.time), time) - 1, 0);
    view.time = told >= 0 ? view.items[told].time : Math.round(time);
    show();
}

/** @type {Record<string, (item: Item, here: Item) => boolean>} what `next` and `back` look for */
const goals = {
    "fault": (item) => item.rows[0].kind === FAULT,
    "leader change": (item) => item.rows.some((row) => row.flags & LEADER),
    "event of the story": (item) => item.rows.some((row) => row.flags & STORY),
    "lost message": (item) => item.rows.some((row) => row.flags & LOST),
    "message of this transaction": (item, here) => here.rows[0].zxid !== "" && item.rows.some((row) => row.zxid === here.rows[0].zxid),
    "message about this znode": (item, here) => item.rows.some((row) => row.paths.some((path) => here.rows[0].paths.includes(path))),
};

const goal = /** @type {HTMLSelectElement} */ (element("select", {"aria-label": "What to jump to"}, ...Object.keys(goals).map((name) => element("option", {}, name))));
const answer = element("span", {class: "quiet", role: "status"});

/** @param {number} way  1 or -1 @param {string} name  of a goal */
function jump(way, name) {
    goal.value = name;
    const here = view.items[view.at];
    let index = view.at + way;
    while (here && view.items[index] && !goals[name](view.items[index], here)) index += way;
    answer.textContent = here && view.items[index] ? "" : `no ${way > 0 ? "later" : "earlier"} ${name}`;
    if (here && view.items[index]) goToItem(index);
}

/** Whatever is chosen or left out, the reader stays at the same instant. */
function chooseAgain() {
    choose();
    goTo(view.time);
}

/** @param {string} search */
function searchFor(search) {
    view.search = search.trim();
    chooseAgain();
}

/** @param {number} factor */
function zoom(factor) {
    view.zoom = Math.min(Math.max(view.zoom * factor, 0.4), 4);
    draw();
}

/* ---- the tools ----------------------------------------------------------------------------------------------------- */

const searchField = /** @type {HTMLInputElement} */ (element("input", {type: "search", placeholder: "/znode, 0x… or a word", "aria-label": "Show only a znode, transaction, session or word"}));
searchField.addEventListener("input", () => searchFor(searchField.value));

const fold = /** @type {HTMLSelectElement} */ (element("select", {}, element("option", {value: "repeats"}, "fold what repeats"),
    element("option", {value: "requests"}, "a line for each request"), element("option", {value: "nothing"},
        rows.some((row) => row.flags & CHANGE) ? "every message and change" : "every message")));
fold.addEventListener("change", () => { view.fold = fold.value; chooseAgain(); });

const nodeButtons = nodes.map((node, index) => {
    const made = element("button", {type: "button", "aria-pressed": "true", title: `show or hide ${node.name}`, click: () => {
        view.shown[index] = !view.shown[index];
        made.setAttribute("aria-pressed", String(view.shown[index]));
        chooseAgain();
    }}, node.name);
    return made;
});

Object.assign(keys, {
    "n": () => jump(1, goal.value), "p": () => jump(-1, goal.value),
    "f": () => jump(1, "fault"), "F": () => jump(-1, "fault"),
    "l": () => jump(1, "leader change"), "L": () => jump(-1, "leader change"),
    "s": () => jump(1, "event of the story"), "S": () => jump(-1, "event of the story"),
    "t": () => jump(1, "message of this transaction"), "T": () => jump(-1, "message of this transaction"),
    "z": () => jump(1, "message about this znode"), "Z": () => jump(-1, "message about this znode"),
    "v": () => goTo(data.opens),
    "+": () => zoom(1.25), "-": () => zoom(0.8),
    "/": () => searchField.focus(),
    "Escape": () => { searchField.value = ""; searchFor(""); },
});
/** @type {Record<string, number>} while the diagram or the overview has the focus */
const steps = {ArrowDown: 1, ArrowRight: 1, ArrowUp: -1, ArrowLeft: -1, PageDown: 20, PageUp: -20, Home: -Infinity, End: Infinity};

document.addEventListener("keydown", (event) => {
    const target = /** @type {HTMLElement} */ (event.target);
    const isTyping = target instanceof HTMLInputElement || target instanceof HTMLSelectElement;
    const step = target === diagram || /** @type {Element} */ (target) === overview ? steps[event.key] : undefined;
    if (event.ctrlKey || event.metaKey || event.altKey || (isTyping && event.key !== "Escape")) return;
    if (step !== undefined) goToItem(view.at + step); else if (keys[event.key]) keys[event.key](); else return;
    event.preventDefault();
});

diagram.addEventListener("scroll", draw);
diagram.addEventListener("click", (event) => {
    const item = /** @type {Element} */ (event.target).closest("[data-index]");
    if (item) goToItem(Number(item.getAttribute("data-index")));
});
window.addEventListener("resize", show);

/** "#t=3.031682": a moment that the words name. */
function followLink() {
    const found = /^#t=([0-9.]+)$/.exec(location.hash);
    if (found) {
        goTo(Math.round(Number(found[1]) * 1e6));
        live.scrollIntoView();
    }
}
window.addEventListener("hashchange", followLink);
document.addEventListener("click", (event) => {
    const link = /** @type {Element} */ (event.target).closest("a[href^='#t=']");
    if (link && link.getAttribute("href") === location.hash) followLink(); /* the same again changes nothing */
});

/* On paper a screenful around the cursor stands for the whole diagram. */
window.addEventListener("beforeprint", () => {
    const from = Math.max(view.at - 25, 0);
    drawItems(from, Math.min(from + 40, view.items.length));
    const drawing = /** @type {SVGElement} */ (room.firstChild);
    drawing.style.top = "0";
    room.style.height = drawing.getAttribute("height") + "px";
});
window.addEventListener("afterprint", draw);

/** What is not in the page, in words. */
function limits() {
    if (!data.limits) return "";
    const {what, rows: all, kept, near, blur} = data.limits;
    const left = kept < all ? `${kept} of ${all} ${what} are in this page: those of rare kinds, and all within ${roughly(near)} of the events of the story (◆). ` : "";
    return left + (blur > 0 ? `Farther away, what lasted less than ${roughly(blur)} is left out of what nodes believe, and values may be as old as that.` : "");
}

/** What the looks of life lines and arrows mean: those that occur. */
function legend() {
    const looks = new Set(nodes.flatMap((_, node) => beliefs[node * FIELDS + LOOK].values).filter((look) => look !== "" && look !== "usual"));
    const arrows = new Set(rows.filter((row) => row.kind === MESSAGE).map((row) => row.look));
    /** @param {string} text @param {SVGElement} sample */
    const entry = (text, sample) => element("span", {class: "entry"}, /** @type {any} */ (shape("svg", {width: 24, height: 12}, sample)), text);
    return element("p", {class: "quiet legend"},
        ...[...looks].map((look) => entry(look, shape("rect", {x: 1, y: look === "leads" || look === "holds" ? 1 : 3, width: 20, height: look === "leads" || look === "holds" ? 10 : 6, class: `life ${look}`}))),
        ...[...arrows].map((look) => entry(look, shape("path", {d: "M1,6 h20", class: `arrow ${look}`}))),
        entry("lost", shape("path", {d: "M1,6 h20", class: "arrow lost"})), entry("the story names it", shape("path", {d: "M6,6 l5,-5 l5,5 l-5,5 z", class: "story"})));
}

const live = /** @type {HTMLElement} */ (document.getElementById("live"));
timeTools.prepend(clock, button("◆ violation", "to the violation (v)", () => goTo(data.opens)));
timeTools.append(button("◀", "back to the one before (p)", () => jump(-1, goal.value)), goal, button("▶", "to the next (n)", () => jump(1, goal.value)), answer);
live.append(timeTools, overview,
    ...pictures.map((picture) => element("section", {id: picture.name}, element("h2", {}, picture.title), picture.content)),
    element("div", {class: "tools"}, searchField, fold, button("−", "smaller (-)", () => zoom(0.8)), button("+", "larger (+)", () => zoom(1.25)), ...nodeButtons),
    element("p", {class: "quiet"}, limits()),
    element("div", {class: "parts"}, element("div", {}, message, diagram), element("div", {class: "beliefs"}, element("h2", {}, "What every node believes now"), beliefPanel)),
    legend(),
    element("p", {class: "quiet help"}, "Keys: arrows move the cursor in the diagram; n and p go to the next and back; f faults, l leaders, s the story, t this transaction, z this znode (capitals go back); v the violation; / searches; + and − zoom."));
document.getElementById("pictures")?.append(...pictures.flatMap((picture) => picture.harm ? [element("figure", {class: "harm"}, picture.harm())] : []));
choose();
goTo(data.opens);
followLink();
