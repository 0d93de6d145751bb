/* The cards of the lessons on the first screen, and the groups of the editor's library. */

/** @typedef {{name: string, title: ?string, text: string}} Scenario */

/** The folders of the library, with the scenarios for learners first.  "" is the top folder. */
const LIBRARY_GROUPS = {
    "For learning": {lessons: "Lessons", questions: "Questions", recipes: "Locks and recipes", flaws: "Built-in flaws"},
    "For testing": {"": "Faults and protocols", incidents: "Real incidents", bugs: "Known bugs", others: "Others"},
};

/** Each failure stands beside its cure.
 * @param {Exhibit[]} lessons @param {(place: Place) => void} open */
function setUpCards(lessons, open) {
    /** @param {Exhibit} exhibit */
    const linkTo = ({name, title, summary, fails, isCure}) => make("a", {
        href: `#lesson=${name}`, className: fails ? "failure" : isCure ? "cure" : "",
        onclick: (/** @type {Event} */ event) => {
            event.preventDefault();
            open({lesson: name});
        }}, make("b", {}, fails ? "✗ The failure" : isCure ? `✓ The cure: ${title}` : "▶ Watch it"), summary);
    byId("cards").replaceChildren(...lessons.filter(({isCure}) => !isCure).map((exhibit, at) => make("section",
        {id: `card-${exhibit.name}`, className: "card"}, make("h3", {}, make("span", {}, `${at + 1}`), exhibit.title),
        linkTo(exhibit), ...exhibit.fails ? [linkTo(lessons[lessons.indexOf(exhibit) + 1])] : [])));
    byId("to-first").onclick = () => open({lesson: lessons[0].name});
}

/** @param {Contents} contents @param {(text: string) => void} choose */
function setUpLibrary({library, lessons}, choose) {
    const folders = Object.values(LIBRARY_GROUPS).flatMap(Object.keys);
    /** @param {Scenario} scenario */
    const folderOf = ({name}) => folders.find((folder) => folder === name.split("/").slice(0, -1).join()) ?? "others";
    const taught = lessons.filter(({scenario}, at) => scenario !== lessons[at - 1]?.scenario)
        .map(({scenario, title, text}) => ({name: scenario, title, text}));
    /** @param {Scenario} scenario */
    const entryOf = ({name, title, text}) => make("button", {type: "button", value: name, title: name,
        onclick: (/** @type {Event} */ {target}) => {
            for (const one of byId("groups").querySelectorAll("button")) one.ariaCurrent = String(one === target);
            choose(text);
            byId("editor").scrollIntoView({block: "nearest"}); /* in a narrow window, it is above the library */
        }}, title ?? name);
    const filter = /** @type {HTMLInputElement} */ (byId("filter"));
    const draw = () => byId("groups").replaceChildren(...Object.entries(LIBRARY_GROUPS).flatMap(([heading, groups]) =>
        [make("h2", {}, heading), ...Object.entries(groups).flatMap(([folder, label]) => {
            const found = (folder === "lessons" ? taught : library.filter((one) => folderOf(one) === folder))
                .filter(({name, title}) => `${name} ${title}`.toLowerCase().includes(filter.value.toLowerCase()));
            return found.length === 0 ? [] : [make("details", {open: folder === "lessons" || filter.value !== ""},
                make("summary", {}, label, make("span", {}, `${found.length}`)), ...found.map(entryOf))];
        })]));
    filter.oninput = draw;
    draw();
}
