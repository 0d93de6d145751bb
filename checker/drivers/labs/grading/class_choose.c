/* Decides which lab a student handed in, and which files are the work. */
#include <errno.h>
#include <string.h>

#include "checker/drivers/labs/grading/class.h"
#include "checker/drivers/labs/grading/class_names.h"

#define INCLUDE "^[ \\t]*(?:#[ \\t]*include|(ZKSIM_SOURCE)[ \\t]*\\()[ \\t]*\"([^\"\\n\\x00]{1,255})\""
#define INCLUDES 200U /* of one student */

static size_t folder_length(const struct handed_file *file)
{
    return (size_t)(file->name - file->path);
}

/* Whether `inner` lies in the folder of `outer`, or below it. */
static bool lies_with(const struct handed_file *inner, const struct handed_file *outer)
{
    return strncmp(inner->path, outer->path, folder_length(outer)) == 0;
}

static bool lies_beside(const struct handed_file *file, const struct handed_file *other)
{
    return folder_length(file) == folder_length(other) && lies_with(file, other);
}

/* ---- one file among several ------------------------------------------------------------------------------------------------- */

struct sought {
    const char *name;
    GBytes *start; /* the file as `lab start` gives it; NULL: it gives none */
};

static GBytes *read_start(const struct lab *lab, const char *name)
{
    g_autofree char *path = lab_start_file(lab, name);
    char *text = NULL;
    gsize length = 0;
    return g_file_get_contents(path, &text, &length, NULL) ? g_bytes_new_take(text, length) : NULL;
}

static bool is_unchanged(const struct handed_file *file, const struct sought *sought)
{
    return sought->start != NULL && g_bytes_equal(file->octets, sought->start);
}

/* The lower, the better. */
static int rank(const struct handed_file *file, const struct sought *sought)
{
    return (is_unchanged(file, sought) ? 2 : 0) + (strcmp(file->name, sought->name) == 0 ? 0 : 1);
}

static gint compare_files(gconstpointer a, gconstpointer b, gpointer sought)
{
    const struct handed_file *left = *(struct handed_file *const *)a;
    const struct handed_file *right = *(struct handed_file *const *)b;
    int order = rank(left, sought) - rank(right, sought);
    order = order != 0 ? order : (int)folder_length(left) - (int)folder_length(right);
    return order != 0 ? order : strcmp(left->path, right->path);
}

/* Why `best` counts and `other` does not; NULL if no rule says so. */
static const char *reason_for(const struct handed_file *best, const struct handed_file *other,
                              const struct sought *sought)
{
    if (rank(best, sought) != rank(other, sought)) {
        return is_unchanged(other, sought) ? "which is the unchanged start file" : "which lacks the exact name";
    }
    return lies_with(other, best) && !lies_beside(other, best) ? "which lies in a folder below it" : NULL;
}

/* NULL if there is no candidate, or if no rule decides; then the student is refused. */
static struct handed_file *choose_among(struct student *student, GPtrArray *candidates, const struct lab *lab,
                                        const char *name)
{
    g_autoptr(GBytes) start = read_start(lab, name);
    struct sought sought = {name, start};
    g_ptr_array_sort_with_data(candidates, compare_files, &sought);
    struct handed_file *best = candidates->len == 0 ? NULL : g_ptr_array_index(candidates, 0);
    const struct handed_file *second = NULL;
    for (guint i = 1; i < candidates->len; i++) {
        const struct handed_file *other = g_ptr_array_index(candidates, i);
        if (g_bytes_equal(best->octets, other->octets)) {
            continue;
        }
        if (reason_for(best, other, &sought) == NULL) {
            student_note(student, "%s and %s differ; keep only the one that counts.", best->path, other->path);
            student->is_refused = true;
            return NULL;
        }
        second = second == NULL ? other : second;
    }
    if (second != NULL) {
        student_note(student, "%s counts, and not %s, %s.", best->path, second->path,
                     reason_for(best, second, &sought));
    }
    if (best != NULL && strcmp(best->name, name) != 0) {
        student_note(student, "%s is read as %s.", best->path, name);
    }
    return best;
}

/* Those that stand for the name; with `beside`, only in the folder of that file. */
static GPtrArray *files_named(const struct student *student, const char *name, const struct handed_file *beside)
{
    GPtrArray *found = g_ptr_array_new();
    for (guint i = 0; i < student->files->len; i++) {
        struct handed_file *file = g_ptr_array_index(student->files, i);
        if ((beside == NULL || (file != beside && lies_beside(file, beside))) && name_stands_for(file->name, name)) {
            g_ptr_array_add(found, file);
        }
    }
    return found;
}

static bool is_of_a_lab(const struct handed_file *file, const GPtrArray *labs)
{
    bool is = false;
    for (guint i = 0; !is && i < labs->len; i++) {
        for (const struct lab *lab = g_ptr_array_index(labs, i); !is && lab != NULL; lab = lab->translation) {
            is = name_stands_for(file->name, lab->file);
            for (char **name = lab->files; !is && *name != NULL; name++) {
                is = name_stands_for(file->name, *name);
            }
        }
    }
    return is;
}

/* Finds the file beside `work`, or anywhere, or as the only one of its kind that is named after no lab. */
static GPtrArray *find_candidates(const struct student *student, const GPtrArray *labs, const char *name,
                                  const struct handed_file *work)
{
    g_autoptr(GPtrArray) near = files_named(student, name, work);
    GPtrArray *found = near->len > 0 ? g_ptr_array_ref(near) : files_named(student, name, NULL);
    if (found->len == 0 && student->unread == 0) { /* otherwise the right file may be among those left out */
        for (guint i = 0; i < student->files->len; i++) {
            struct handed_file *file = g_ptr_array_index(student->files, i);
            if (file != work && name_has_ending_of(file->name, name) && !is_of_a_lab(file, labs)) {
                g_ptr_array_add(found, file);
            }
        }
        g_ptr_array_set_size(found, found->len == 1 ? 1 : 0);
    }
    return found;
}

static struct handed_file *choose_file(struct student *student, const GPtrArray *labs, const struct lab *lab,
                                       const char *name, const struct handed_file *work)
{
    g_autoptr(GPtrArray) found = find_candidates(student, labs, name, work);
    return choose_among(student, found, lab, name);
}

/* ---- the language ---- */

enum effort { EFFORT_NO_FILE, EFFORT_UNCHANGED, EFFORT_CHANGED };

static enum effort effort_in(const struct student *student, const GPtrArray *labs, const struct lab *version)
{
    g_autoptr(GPtrArray) found = find_candidates(student, labs, version->file, NULL);
    g_autoptr(GBytes) start = read_start(version, version->file);
    enum effort most = EFFORT_NO_FILE;
    for (guint i = 0; i < found->len && most != EFFORT_CHANGED; i++) {
        most =
            is_unchanged(found->pdata[i], &(struct sought){version->file, start}) ? EFFORT_UNCHANGED : EFFORT_CHANGED;
    }
    return most;
}

static bool has_file_of(const struct student *student, const struct lab *version)
{
    g_autoptr(GPtrArray) found = files_named(student, version->file, NULL);
    return found->len > 0;
}

/* A file of any name in the other language, beside the unchanged original, is no work in that language. */
static const struct lab *choose_version(struct student *student, const GPtrArray *labs, const struct lab *lab)
{
    const struct lab *other = lab->translation;
    enum effort in_first = other == NULL ? EFFORT_CHANGED : effort_in(student, labs, lab);
    if (other == NULL || !has_file_of(student, other)) {
        return in_first == EFFORT_NO_FILE && effort_in(student, labs, other) != EFFORT_NO_FILE ? other : lab;
    }
    const char *first = lab_language_title(lab), *second = lab_language_title(other);
    bool is_other = effort_in(student, labs, other) > in_first;
    if (in_first != EFFORT_NO_FILE && is_other) {
        student_note(student,
                     "It has work in %s and in %s; %s counts, because the %s file is the unchanged start file.", first,
                     second, second, first);
    } else if (in_first != EFFORT_NO_FILE) {
        student_note(student, "It has work in %s and in %s; %s counts.", first, second, first);
    }
    return is_other ? other : lab;
}

/* ---- the files that it includes --------------------------------------------------------------------------------------------- */

/* `path` is counted from the folder of `work`.  A file beside that one may have been renamed on its way, as Canvas does. */
static struct handed_file *find_included(struct student *student, const struct lab *lab, const struct handed_file *work,
                                         const char *path)
{
    for (guint i = 0; i < student->files->len; i++) {
        struct handed_file *file = g_ptr_array_index(student->files, i);
        if (lies_with(file, work) && strcmp(file->path + folder_length(work), path) == 0) {
            return file;
        }
    }
    g_autoptr(GPtrArray) renamed = files_named(student, path, work);
    return choose_among(student, renamed, lab, path);
}

/* Whether one of the two paths would have to be a folder of the other. */
static gboolean is_in_the_way(gpointer chosen, gpointer file, gpointer path)
{
    (void)file;
    size_t length = MIN(strlen(chosen), strlen(path));
    return strncmp(chosen, path, length) == 0 && (((char *)chosen)[length] == '/' || ((char *)path)[length] == '/');
}

static void choose_included(struct student *student, const struct lab *lab, const struct handed_file *work)
{
    g_autoptr(GRegex) pattern = g_regex_new(INCLUDE, G_REGEX_RAW | G_REGEX_MULTILINE, 0, NULL);
    g_autoptr(GPtrArray) paths = g_ptr_array_new_with_free_func(g_free);
    unsigned count = 0;
    g_ptr_array_add(paths, g_strdup(lab->file));
    for (guint i = 0; i < paths->len; i++) {
        const struct handed_file *file = g_hash_table_lookup(student->chosen, g_ptr_array_index(paths, i));
        g_autofree char *folder = g_path_get_dirname(g_ptr_array_index(paths, i));
        g_autoptr(GMatchInfo) match = NULL;
        gsize length = 0;
        const char *text = g_bytes_get_data(file->octets, &length);
        g_regex_match_full(pattern, length == 0 ? "" : text, (gssize)length, 0, 0, &match, NULL);
        for (; g_match_info_matches(match) && !student->is_refused; g_match_info_next(match, NULL)) {
            g_autofree char *macro = g_match_info_fetch(match, 1); /* its paths begin at the protocol's file */
            g_autofree char *name = g_match_info_fetch(match, 2);
            g_autofree char *path = path_within(*macro == '\0' ? folder : "", name);
            struct handed_file *included = NULL;
            if (++count > INCLUDES) {
                student_note(student, "It has more than %u lines that include its own files.", INCLUDES);
                student->is_refused = true;
            } else if (path == NULL) {
                student_note(student, "%s is left out: it is not in the folder of %s.", name, work->name);
            } else if (!g_hash_table_contains(student->chosen, path) &&
                       g_hash_table_find(student->chosen, is_in_the_way, path) == NULL) {
                included = find_included(student, lab, work, path);
            }
            if (included != NULL) {
                g_hash_table_insert(student->chosen, g_strdup(path), included);
                g_ptr_array_add(paths, g_steal_pointer(&path));
            }
        }
    }
}

/* Python can import a file in many ways, so all files that it could find are taken. */
static void choose_modules(struct student *student, const struct handed_file *work)
{
    for (guint i = 0; i < student->files->len && !student->is_refused; i++) {
        struct handed_file *file = g_ptr_array_index(student->files, i);
        bool is_module = file != work && lies_with(file, work) && g_str_has_suffix(file->name, ".py");
        g_autofree char *path = is_module ? path_within("", file->path + folder_length(work)) : NULL;
        if (path != NULL && !g_hash_table_contains(student->chosen, path) &&
            g_hash_table_find(student->chosen, is_in_the_way, path) == NULL) {
            g_hash_table_insert(student->chosen, g_steal_pointer(&path), file);
        }
        if (g_hash_table_size(student->chosen) > INCLUDES) {
            student_note(student, "It has more than %u files in Python; remove what the lab does not need.", INCLUDES);
            student->is_refused = true;
        }
    }
}

/* ---- the lab ---------------------------------------------------------------------------------------------------------------- */

enum evidence { EVIDENCE_NONE, EVIDENCE_SIMILAR_NAME, EVIDENCE_NAME, EVIDENCE_NAME_AT_TOP };

static enum evidence evidence_of_version(const struct student *student, const struct lab *lab)
{
    g_autoptr(GPtrArray) found = files_named(student, lab->file, NULL);
    enum evidence best = EVIDENCE_NONE;
    for (guint i = 0; i < found->len; i++) {
        const struct handed_file *file = g_ptr_array_index(found, i);
        enum evidence evidence = strcmp(file->path, lab->file) == 0   ? EVIDENCE_NAME_AT_TOP
                                 : strcmp(file->name, lab->file) == 0 ? EVIDENCE_NAME
                                                                      : EVIDENCE_SIMILAR_NAME;
        best = MAX(best, evidence);
    }
    return best;
}

static enum evidence evidence_of(const struct student *student, const struct lab *lab)
{
    enum evidence own = evidence_of_version(student, lab);
    enum evidence translated =
        lab->translation == NULL ? EVIDENCE_NONE : evidence_of_version(student, lab->translation);
    return MAX(own, translated);
}

/* The one lab with the best evidence, or NULL.  `numbers` gets all labs that have some; their count is returned in *count. */
static const struct lab *find_lab(const struct student *student, const GPtrArray *labs, GString *numbers,
                                  unsigned *count)
{
    const struct lab *found = NULL;
    enum evidence best = EVIDENCE_NONE;
    *count = 0;
    for (guint i = 0; i < labs->len; i++) {
        const struct lab *lab = g_ptr_array_index(labs, i);
        enum evidence evidence = evidence_of(student, lab);
        if (evidence != EVIDENCE_NONE) {
            g_string_append_printf(numbers, "%slab %" G_GUINT64_FORMAT, (*count)++ == 0 ? "" : " and ", lab->number);
        }
        found = evidence > best ? lab : evidence == best ? NULL : found;
        best = MAX(best, evidence);
    }
    return found;
}

/* A lecturer who names the folder above an export must not get one grade for all. */
static bool holds_an_export(const struct student *student, const GPtrArray *labs)
{
    g_autofree char *first = NULL;
    bool holds = false;
    for (guint i = 0; !holds && !student->is_exported && i < student->files->len; i++) {
        const struct handed_file *file = g_ptr_array_index(student->files, i);
        g_auto(GStrv) parts = g_strsplit_set(is_of_a_lab(file, labs) ? file->path : "", "/", -1);
        for (char **part = parts; *part != NULL; part++) {
            struct exported_name exported;
            if (exported_name_read(*part, part[1] != NULL && name_of_archive(*part) == 0, &exported)) {
                first = first == NULL ? g_strdup(exported.key) : first;
                holds = holds || strcmp(first, exported.key) != 0;
                exported_name_clear(&exported);
                break;
            }
        }
    }
    return holds;
}

static void choose_files(struct student *student, const GPtrArray *labs, const struct lab *lab,
                         struct handed_file *work)
{
    g_hash_table_insert(student->chosen, g_strdup(lab->file), work);
    for (char **name = lab->files; *name != NULL && !student->is_refused; name++) {
        struct handed_file *file = strcmp(*name, lab->file) == 0 ? work : choose_file(student, labs, lab, *name, work);
        if (file != NULL) {
            g_hash_table_insert(student->chosen, g_strdup(*name), file);
        } else if (!student->is_refused) {
            student_note(student, "%s is missing.", *name);
        }
    }
    if (lab_language_of(lab) == LAB_PYTHON) {
        choose_modules(student, work);
    } else if (lab_language_of(lab) == LAB_C) {
        choose_included(student, lab, work);
    }
}

static void choose_for(struct student *student, const GPtrArray *labs, const struct lab *wanted)
{
    g_autoptr(GString) numbers = g_string_new(NULL);
    unsigned count;
    const struct lab *found = find_lab(student, labs, numbers, &count);
    const struct lab *lab = wanted == NULL ? found : wanted;
    /* Beside the file of another lab, a file with any other name is more likely a part of that one. */
    bool is_other = lab != NULL && count > 0 && evidence_of(student, lab) == EVIDENCE_NONE;
    const struct lab *version = lab == NULL || is_other ? NULL : choose_version(student, labs, lab);
    struct handed_file *work = version == NULL ? NULL : choose_file(student, labs, version, version->file, NULL);
    if (work != NULL) {
        if (wanted == NULL && count > 1) {
            student_note(student, "It has files of %s; %s counts, unless --lab names another lab.", numbers->str,
                         work->path);
        }
        choose_files(student, labs, version, work);
        student->lab = student->is_refused ? NULL : lab;
        student->language = lab_language_of(version);
    } else if (is_other) {
        student_note(student, "It has no %s, but work for %s; ask the student for the right file.", lab->file,
                     numbers->str);
    } else if (lab != NULL && !student->is_refused) {
        student_note(student, "It has no %s%s%s; give the student's file that name, or ask for it.", lab->file,
                     lab->translation == NULL ? "" : " or ",
                     lab->translation == NULL        ? ""
                     : lab_language_of(lab) == LAB_C ? ".py"
                                                     : lab->translation->file);
    } else if (count > 1 && lab == NULL) {
        student_note(student, "It has files of %s; say with --lab which one is meant.", numbers->str);
    } else if (lab == NULL) {
        student_note(student, "It has no file of a lab; %s.",
                     student->files->len == 0 ? "ask the student for it" : "say with --lab which one is meant");
    }
}

/* An export belongs to one assignment, so a student with another lab than most has handed in the wrong one.  Plain folders may mix labs. */
static void flag_other_labs(GPtrArray *students, const GPtrArray *labs)
{
    const struct lab *usual = NULL;
    unsigned most = 0;
    for (guint k = 0; k < labs->len; k++) {
        unsigned count = 0;
        for (guint i = 0; i < students->len; i++) {
            count += ((struct student *)g_ptr_array_index(students, i))->lab == g_ptr_array_index(labs, k);
        }
        usual = count > most ? g_ptr_array_index(labs, k) : count == most ? NULL : usual;
        most = MAX(most, count);
    }
    for (guint i = 0; i < students->len; i++) {
        struct student *student = g_ptr_array_index(students, i);
        if (student->is_exported && student->lab != NULL && student->lab != usual) {
            student_note(student,
                         "This is lab %" G_GUINT64_FORMAT ", but others handed in another one; say with --lab which "
                         "one is meant.",
                         student->lab->number);
        }
    }
}

void class_choose(GPtrArray *students, const GPtrArray *labs, const struct lab *wanted)
{
    for (guint i = 0; i < students->len; i++) {
        struct student *student = g_ptr_array_index(students, i);
        if (holds_an_export(student, labs)) {
            student_note(student, "It holds an export with several students; name that as the class.");
        } else if (!student->is_refused) {
            choose_for(student, labs, wanted);
        }
        if (student->is_late) {
            student_note(student, "Canvas marked it as late.");
        }
    }
    if (wanted == NULL) {
        flag_other_labs(students, labs);
    }
}

bool student_copy(const struct student *student, const char *folder, GError **error)
{
    GHashTableIter next;
    gpointer name;
    gpointer file;
    bool ok = true;
    g_hash_table_iter_init(&next, student->chosen);
    while (ok && g_hash_table_iter_next(&next, &name, &file)) {
        g_autofree char *path = g_build_filename(folder, name, NULL);
        g_autofree char *above = g_path_get_dirname(path);
        gsize length = 0;
        const char *text = g_bytes_get_data(((struct handed_file *)file)->octets, &length);
        if (g_mkdir_with_parents(above, 0700) != 0) {
            g_set_error(error, G_FILE_ERROR, (int)g_file_error_from_errno(errno), "cannot make the folder %s: %s",
                        above, g_strerror(errno));
            return false;
        }
        ok = g_file_set_contents_full(path, length == 0 ? "" : text, (gssize)length, G_FILE_SET_CONTENTS_NONE, 0644,
                                      error);
    }
    return ok;
}
