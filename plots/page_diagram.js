/* The rows that the reader wants to see, and the diagram of those in view. */

/* ---- what the reader wants to see ---------------------------------------------------------------------------------- */

/** A path, or anything below it; a session, a zxid; else words.
 * @param {Row} row @param {string} search */
function isFound(row, search) {
    if (search === "" || row.kind === FAULT) return true;
    if (search.startsWith("/")) return row.paths.some((path) => path === search || path.startsWith(search.replace(/\/$/, "") + "/"));
    if (/^0x[0-9a-f]+$/i.test(search)) return row.zxid === search || row.session === search || row.detail.includes(search);
    return `${row.label} ${row.detail}`.toLowerCase().includes(search.toLowerCase());
}

/** @param {Row} row */
function isWanted(row) {
    if (view.fold !== "nothing" && row.flags & ALIVE) return false;
    if (view.fold !== "nothing" && view.search === "" && row.flags & CHANGE) return false;
    const isShown = row.kind === FAULT || (view.shown[row.from] && (row.to < 0 || view.shown[row.to]));
    return isShown && isFound(row, view.search);
}

/** Whether a row says nothing that the one before did not: the same to several nodes, or from several.
 * @param {Row} row @param {Row} before */
function repeats(row, before) {
    const isSame = row.kind === MESSAGE && before.kind === MESSAGE && row.label === before.label && row.flags === before.flags && row.zxid === before.zxid
        && (!(row.flags & HAS_FIELDS) || row.detail === before.detail);
    return isSame && (row.from === before.from || row.to === before.to || (row.from === before.to && row.to === before.from));
}

/** @param {Row} row  what it is about, or "" */
const subjectOf = (row) => row.kind === MESSAGE && row.flags === 0 && (row.paths.length > 0 || row.zxid !== "") ? `${row.zxid} ${row.session} ${row.paths.join(" ")}` : "";

function choose() {
    /** @type {Item[]} */
    const items = [];
    /** @type {Map<string, Item>} */
    const requests = new Map();
    for (const row of rows.filter(isWanted)) {
        const last = items[items.length - 1];
        const subject = view.fold === "requests" ? subjectOf(row) : "";
        const request = requests.get(subject);
        if (subject !== "" && request && row.time - request.rows[request.rows.length - 1].time < GAP_US) {
            request.rows.push(row);
        } else if (view.fold !== "nothing" && last && last.rows[0].kind === MESSAGE && repeats(row, last.rows[last.rows.length - 1])) {
            last.rows.push(row);
        } else {
            const item = {time: row.time, rows: [row], gap: last ? row.time - last.time : 0};
            items.push(item);
            if (subject !== "") requests.set(subject, item);
        }
    }
    view.items = items;
}

/* ---- the diagram --------------------------------------------------------------------------------------------------- */

const diagram = element("div", {class: "diagram", tabindex: 0, role: "listbox", "aria-label": "Messages and events; arrow keys move the cursor"});
const heads = shape("svg", {class: "heads", height: 26});
const room = element("div", {class: "room"});
diagram.append(heads, room);

/** Nodes that have a lane, in order. */
const lanes = () => nodes.map((_, node) => node).filter((node) => view.shown[node]);

function laneWidth() {
    const fitting = (diagram.clientWidth - MARGIN - RIGHT) / Math.max(lanes().length, 1);
    const longest = Math.max(...lanes().map((node) => nodes[node].name.length), 8);
    return Math.max(fitting, 9 * longest) * view.zoom;
}

/** @param {SVGElement} into @param {Row} row @param {number} x1 @param {number} x2 @param {number} y */
function drawArrow(into, row, x1, x2, y) {
    const way = x2 > x1 ? 1 : -1;
    const isLost = (row.flags & LOST) !== 0;
    const stop = isLost ? x2 - (x2 - x1) / 3 : x2;
    const look = `arrow ${isLost ? "lost" : row.look} ${row.flags & LATE ? "late" : ""}`;
    into.append(shape("line", {x1, y1: y, x2: isLost ? stop : stop - 7 * way, y2: y, class: look}));
    into.append(isLost ? shape("path", {d: `M${stop - 4},${y - 4} l8,8 m0,-8 l-8,8`, class: look})
                       : shape("path", {d: `M${stop},${y} l${-9 * way},-4 v8 z`, class: `head ${look}`}));
}

/** @param {string} text @param {number} pixels  as many of its words as fit */
function fitted(text, pixels) {
    const most = Math.max(Math.floor(pixels / 6.5), 12);
    return text.length <= most ? text : text.slice(0, most - 1).replace(/ [^ ]*$/, "") + " …";
}

/** @param {Item} item  what stands on its arrow */
function labelOf(item) {
    const row = item.rows[0];
    const more = item.rows.length > 1 ? ` ×${item.rows.length}` : "";
    const isRequest = view.fold === "requests" && subjectOf(row) !== "";
    return `${row.label}${isRequest && row.paths.length > 0 ? " " + row.paths[0] : ""}${more}${row.flags & LATE ? " (late)" : ""}`;
}

/** @param {Item} item @param {number} index @param {(node: number) => number} x @param {number} width */
function drawItem(item, index, x, width) {
    const y = index * LINE + LINE / 2;
    const row = item.rows[0];
    const drawn = shape("g", {class: "item", role: "option", "data-index": index, "aria-selected": String(index === view.at)},
        shape("title", {}, item.rows.slice(0, 12).map(describe).join("\n") + (item.rows.length > 12 ? `\nand ${item.rows.length - 12} more` : "")),
        shape("rect", {x: 0, y: index * LINE, width, height: LINE, class: index === view.at ? "here" : "hit"}));
    if (row.kind === FAULT) {
        drawn.append(shape("rect", {x: MARGIN, y: y - 9, width: width - MARGIN, height: 18, class: "band"}),
                     shape("text", {x: MARGIN + 8, y: y + 4, class: "fault"}, "⚡ " + row.label));
    } else if (row.kind === NOTE) {
        drawn.append(shape("circle", {cx: x(row.from), cy: y, r: 4}));
        const isRight = x(row.from) > width - 160;
        drawn.append(shape("text", {x: x(row.from) + (isRight ? -9 : 9), y: y + 4, class: row.flags & CHANGE ? "note change" : "note", "text-anchor": isRight ? "end" : "start"},
                           row.flags & CHANGE ? fitted(row.label, isRight ? x(row.from) - MARGIN : width - x(row.from)) : row.label));
    } else {
        const seen = new Set();
        for (const one of item.rows) {
            const ends = `${one.from} ${one.to}`;
            if (!seen.has(ends)) drawArrow(drawn, one, x(one.from), x(one.to), y);
            seen.add(ends);
        }
        const middle = (x(row.from) + x(row.to)) / 2;
        const label = shape("text", {x: middle, y: y - 3, class: "label"}, labelOf(item));
        const spare = 2 * Math.min(middle - MARGIN, width - middle) - 8 * labelOf(item).length;
        if (row.flags & HAS_FIELDS) label.append(shape("tspan", {class: "fields"}, fitted(row.detail.slice(row.label.length), spare)));
        drawn.append(label);
    }
    const isStory = item.rows.some((one) => one.flags & STORY);
    if (isStory) drawn.append(shape("path", {d: `M3,${y} l5,-5 l5,5 l-5,5 z`, class: "story"}));
    drawn.append(shape("text", {x: MARGIN - 10, y: y + 4, class: "time"}, (item.time / 1e6).toFixed(6)));
    if (item.gap >= GAP_US) {
        drawn.append(shape("line", {x1: MARGIN, y1: index * LINE, x2: width, y2: index * LINE, class: "gap"}),
                     shape("text", {x: width - 4, y: index * LINE + 4, class: "time"}, `+ ${roughly(item.gap)}`));
    }
    return drawn;
}

/** Wide where it leads or holds, dotted where it is down; walls stand between neighbours that cannot reach each other.
 * @param {SVGElement} into @param {number} index @param {(node: number) => number} x */
function drawLives(into, index, x) {
    const time = view.items[index].time;
    const shown = lanes();
    shown.forEach((node, lane) => {
        const look = belief(node, LOOK, time);
        const wide = look === "leads" || look === "holds" || look === "committed" || look === "aborted" ? 9 : look === "" || look === "usual" ? 2 : 6;
        into.append(shape("rect", {x: x(node) - wide / 2, y: index * LINE, width: wide, height: LINE, class: `life ${look}`}));
        const next = shown[lane + 1];
        if (next !== undefined && (isBlocked(node, next, time) || isBlocked(next, node, time))) {
            const middle = (x(node) + x(next)) / 2;
            into.append(shape("line", {x1: middle, y1: index * LINE, x2: middle, y2: (index + 1) * LINE, class: "wall"}));
        }
    });
}

/** Half a screen more than there are lines: the last ones can come up, too. */
function measureRoom() {
    room.style.height = `${view.items.length * LINE + window.innerHeight / 2}px`;
}

/** @param {number} from @param {number} until  items */
function drawItems(from, until) {
    const lane = laneWidth();
    const shown = lanes();
    const width = MARGIN + shown.length * lane + RIGHT;
    /** @param {number} node */
    const x = (node) => MARGIN + lane * (shown.indexOf(node) + 0.5);
    const drawing = shape("svg", {width, height: (until - from) * LINE, viewBox: `0 ${from * LINE} ${width} ${(until - from) * LINE}`});
    const items = [];
    for (let index = from; index < until; index++) {
        items.push(drawItem(view.items[index], index, x, width));
    }
    drawing.append(...items.map((item) => /** @type {Node} */ (item.children[1])));
    for (let index = from; index < until; index++) drawLives(drawing, index, x);
    drawing.append(...items);
    drawing.style.top = from * LINE + "px";
    heads.replaceChildren(...shown.map((node) => shape("text", {x: x(node), y: 17, class: "name"}, nodes[node].name)));
    heads.setAttribute("width", String(width));
    measureRoom();
    room.style.width = width + "px";
    room.replaceChildren(drawing);
}

function draw() {
    const from = Math.max(Math.floor(diagram.scrollTop / LINE) - 10, 0);
    drawItems(Math.min(from, view.items.length), Math.min(from + Math.ceil(diagram.clientHeight / LINE) + 22, view.items.length));
}

/** Into the part of the diagram that the window shows: on the first screen the words leave it little room. */
function scrollToCursor() {
    measureRoom();
    const y = view.at * LINE;
    const left = window.innerHeight - diagram.getBoundingClientRect().top;
    const seen = Math.min(Math.max(left, 8 * LINE), diagram.clientHeight);
    if (y < diagram.scrollTop + LINE || y > diagram.scrollTop + seen - 4 * LINE) {
        diagram.scrollTop = y - seen * 0.75; /* what led here tells more than what follows */
    }
}

/* ---- the chosen message -------------------------------------------------------------------------------------------- */

const message = element("div", {class: "message", "aria-live": "polite"});

/** @param {Row} row */
function describe(row) {
    const ends = row.kind === FAULT ? "" : nodes[row.from].name + (row.to < 0 ? "" : ` → ${nodes[row.to].name}`) + ": ";
    const isNamed = row.detail.startsWith(row.label);
    const what = row.kind === MESSAGE && isNamed ? row.detail : row.label + (row.detail === "" ? "" : ` — ${row.detail}`);
    return `${seconds(row.time)}  ${ends}${what}${row.flags & LOST ? " (never arrived)" : ""}`;
}

/** @param {string} text @param {string} search */
const searchButton = (text, search) => element("button", {type: "button", click: () => { searchField.value = search; searchFor(search); }}, text);

function describeCursor() {
    const item = view.items[view.at];
    message.replaceChildren();
    if (!item) {
        message.append("Nothing here is like that.");
        return;
    }
    for (const row of item.rows.slice(0, 8)) message.append(element("div", {}, describe(row)));
    if (item.rows.length > 8) message.append(element("div", {}, `and ${item.rows.length - 8} more`));
    const row = item.rows[0];
    for (const path of row.paths.slice(0, 3)) message.append(searchButton(`only znode ${path}`, path));
    if (row.zxid !== "") message.append(searchButton(`only transaction ${row.zxid}`, row.zxid));
    if (row.session !== "") message.append(searchButton(`only session ${row.session}`, row.session));
}
