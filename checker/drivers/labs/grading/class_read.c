/* Finds the students of a class, and keeps those of their files that a lab may need. */
#include <string.h>
#include <sys/stat.h>

#include "checker/drivers/labs/grading/class.h"
#include "checker/drivers/labs/grading/class_names.h"
#include "checker/drivers/labs/grading/class_walk.h"
#include "sim/base/text/printable.h"

/* Of one student.  docs/course/grading.md states these limits. */
#define ENTRIES 10000U
#define DEPTH 16U
#define NESTING 3U
#define SOURCE_MIB 1U
#define SOURCES_MIB 16U
#define ARCHIVE_MIB 64U
#define UNPACKED_MIB 256U
#define UNREAD_NAMED 5U
/* Of the class. */
#define CLASS_ENTRIES 1000000U
#define CLASS_SOURCES_MIB 1024U
#define CLASS_UNPACKED_MIB 16384U

#define OCTETS(mib) ((uint64_t)(mib) << 20)

struct reading {
    const struct lab *lab; /* that --lab names; without it, ann.py at the top is rather a script of the lecturer's */
    const char *path;
    const char *output;
    GPtrArray *expected; /* the names of all labs' files */
    GPtrArray *students;
    GHashTable *by_key;
    struct student *only; /* all files are this student's; NULL: their names tell whose */
    char *wrapper;        /* the one folder at the top of an archive, which holds the class */
    unsigned strays;      /* students who are only a lab's file without a name */
    uint64_t entries, unpacked_octets, kept_octets;
};

/* A place among one student's files. */
struct place {
    struct reading *reading;
    struct student *student;
    const char *front; /* the path of the archive that is being read, with a slash */
    unsigned nesting;
};

/* ---- students --------------------------------------------------------------------------------------------------------------- */

static void free_file(gpointer at)
{
    struct handed_file *file = at;
    g_free(file->path);
    g_bytes_unref(file->octets);
    g_free(file);
}

static void free_student(gpointer at)
{
    struct student *student = at;
    g_free(student->name);
    g_free(student->person);
    g_free(student->number);
    g_hash_table_unref(student->chosen);
    g_ptr_array_unref(student->files);
    g_ptr_array_unref(student->notes);
    g_clear_pointer(&student->submission, submission_free);
    g_free(student);
}

static struct student *student_of(struct reading *reading, const char *key, const char *name)
{
    struct student *student = g_hash_table_lookup(reading->by_key, key);
    if (student == NULL) {
        student = g_new0(struct student, 1);
        student->name = g_utf8_make_valid(name, -1);
        student->files = g_ptr_array_new_with_free_func(free_file);
        student->notes = g_ptr_array_new_with_free_func(g_free);
        student->chosen = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);
        g_ptr_array_add(reading->students, student);
        g_hash_table_insert(reading->by_key, g_strdup(key), student);
        if (!g_utf8_validate(name, -1, NULL)) {
            student_note(student, "The name is not UTF-8, so zksim replaced the bytes that it cannot read.");
        }
    }
    return student;
}

void student_note(struct student *student, const char *format, ...)
{
    va_list arguments;
    va_start(arguments, format);
    g_autofree char *note = g_strdup_vprintf(format, arguments);
    va_end(arguments);
    g_ptr_array_add(student->notes, printable_line(note));
}

/* ---- one student's files ---------------------------------------------------------------------------------------------------- */

static void note_unread(struct student *student, const char *path, const char *why)
{
    student->unread++;
    if (student->unread <= UNREAD_NAMED) {
        student_note(student, "%s is left out: it %s.", path, why);
    } else if (student->unread == UNREAD_NAMED + 1) {
        student_note(student, "More files are left out.");
    }
}

/* The work may be in the part that is not looked at, so no grade is given. */
static void refuse_beyond(struct student *student, uint64_t count, uint64_t most, unsigned shown, const char *what)
{
    if (count > most && !student->is_refused) {
        student->is_refused = true;
        student_note(student, "It has more than %u %s; remove what the lab does not need.", shown, what);
    }
}

static bool is_in_language_of(const struct lab *lab, const char *name)
{
    bool is = false;
    for (; lab != NULL; lab = lab->translation) {
        is |= lab_language_of(lab) != LAB_C && g_str_has_suffix(name, strrchr(lab->file, '.'));
    }
    return is;
}

static bool is_source(const struct reading *reading, const char *name)
{
    bool is = name_has_ending_of(name, ".c") || name_has_ending_of(name, ".h") || name_has_ending_of(name, ".inc") ||
              name_has_ending_of(name, ".def");
    for (guint i = 0; !is && i < reading->expected->len; i++) {
        is = name_has_ending_of(name, g_ptr_array_index(reading->expected, i));
    }
    return is;
}

static void keep(const struct place *place, const char *path, GBytes *octets)
{
    struct handed_file *file = g_new0(struct handed_file, 1);
    file->path = g_strdup(path);
    file->name = strrchr(file->path, '/') == NULL ? file->path : strrchr(file->path, '/') + 1;
    file->octets = g_bytes_ref(octets);
    g_ptr_array_add(place->student->files, file);
    place->student->kept_octets += g_bytes_get_size(octets);
    place->reading->kept_octets += g_bytes_get_size(octets);
    refuse_beyond(place->student, place->student->kept_octets, OCTETS(SOURCES_MIB), SOURCES_MIB, "MiB of sources");
}

static enum walk_on visit_inner(const struct entry *entry, void *data);

static void open_archive(const struct place *place, const char *path, const struct entry *entry, GError **error)
{
    if (place->nesting == NESTING) {
        g_set_error(error, USAGE_ERROR, 0, "lies in %u other archives", NESTING);
        return;
    }
    g_autoptr(GBytes) octets = entry_read(entry, ARCHIVE_MIB, error);
    g_autofree char *front = g_strconcat(path, "/", NULL);
    struct place inner = {place->reading, place->student, front, place->nesting + 1};
    if (octets != NULL) {
        walk_archive(octets, OCTETS(UNPACKED_MIB), visit_inner, &inner, error);
    }
}

static unsigned depth_of(const char *path)
{
    unsigned depth = 0;
    for (; *path != '\0'; path++) {
        depth += *path == '/';
    }
    return depth;
}

static enum walk_on take(const struct place *place, const char *inner_path, const struct entry *entry)
{
    struct student *student = place->student;
    g_autofree char *decoded = g_utf8_make_valid(inner_path, -1);
    g_autofree char *path = g_strconcat(place->front, decoded, NULL);
    g_autofree char *name = g_path_get_basename(path);
    g_autoptr(GError) error = NULL;
    bool is_hidden = path_is_hidden(decoded);
    /* Hidden files count only where skipping them is work. */
    student->entries += !is_hidden || place->nesting > 0;
    student->unpacked_octets += place->nesting > 0 ? MIN(entry->octets, OCTETS(UNPACKED_MIB) + 1) : 0;
    refuse_beyond(student, student->entries, ENTRIES, ENTRIES, "files and folders");
    refuse_beyond(student, student->unpacked_octets, OCTETS(UNPACKED_MIB), UNPACKED_MIB, "MiB in archives");
    if (student->is_refused || is_hidden) {
        return WALK_AROUND;
    }
    if (entry->refusal != NULL) {
        g_set_error_literal(&error, USAGE_ERROR, 0, entry->refusal);
    } else if (depth_of(path) > DEPTH) {
        g_set_error(&error, USAGE_ERROR, 0, "lies more than %u folders deep", DEPTH);
    } else if (!entry->is_folder && name_of_archive(name) > 0) {
        open_archive(place, path, entry, &error);
    } else if (!entry->is_folder && is_source(place->reading, name)) {
        g_autoptr(GBytes) octets = entry_read(entry, SOURCE_MIB, &error);
        if (octets != NULL) {
            keep(place, path, octets);
        }
    }
    if (error != NULL) {
        note_unread(student, *path == '\0' ? student->name : path, error->message);
    }
    return error == NULL ? WALK_ON : WALK_AROUND;
}

static enum walk_on visit_inner(const struct entry *entry, void *data)
{
    const struct place *place = data;
    take(place, entry->path, entry);
    return place->student->is_refused ? WALK_END : WALK_ON;
}

/* ---- whose file it is ------------------------------------------------------------------------------------------------------- */

static bool is_expected(const struct reading *reading, const char *name)
{
    return g_ptr_array_find_with_equal_func(reading->expected, name, g_str_equal, NULL);
}

/* The student's name in that of a file at the top, in a new string; NULL if it is nobody's.  *file is what the student called it. */
static char *owner_of_file(const struct reading *reading, const char *name, const char **file)
{
    char *owner = NULL;
    *file = name;
    for (guint i = 0; owner == NULL && i < reading->expected->len; i++) {
        owner = name_in_front(name, g_ptr_array_index(reading->expected, i));
    }
    if (owner != NULL) {
        *file += strlen(owner) + strspn(name + strlen(owner), " _-.");
    } else if (name_of_archive(name) > 0) {
        owner = g_strndup(name, name_of_archive(name));
    } else if (g_str_has_suffix(name, ".c") || is_in_language_of(reading->lab, name)) {
        owner = g_strndup(name, (gsize)(strrchr(name, '.') - name));
    }
    return owner;
}

/* The folder of --output may lie in the class's. */
static bool holds_grades(const struct reading *reading, const char *name)
{
    g_autofree char *here = g_build_filename(reading->path, name, CLASS_TABLE, NULL);
    g_autofree char *there = g_build_filename(reading->output == NULL ? "" : reading->output, CLASS_TABLE, NULL);
    struct stat left;
    struct stat right;
    return reading->output != NULL && lstat(here, &left) == 0 && lstat(there, &right) == 0 &&
           left.st_dev == right.st_dev && left.st_ino == right.st_ino;
}

static struct student *exported_student(struct reading *reading, const struct exported_name *exported)
{
    struct student *student = student_of(reading, exported->key, exported->student);
    if (!student->is_exported) {
        student->person = g_utf8_make_valid(exported->person, -1);
        student->number = g_strdup(exported->number);
        student->is_of_moodle = exported->is_of_moodle;
    }
    student->is_exported = true;
    student->is_late = student->is_late || exported->is_late;
    /* Moodle has another folder for a text that was typed in; the row is named after the one with the files. */
    if (strstr(exported->student, "_assignsubmission_file") != NULL) {
        g_free(student->name);
        student->name = g_utf8_make_valid(exported->student, -1);
    }
    return student;
}

static void add_stray(struct reading *reading, const char *name)
{
    struct student *student = student_of(reading, name, name);
    reading->strays += !student->is_refused;
    student->is_refused = true;
    student_note(student, "Put it into a folder with the student's name.");
}

static enum walk_on take_for_owner(struct reading *reading, const char *path, const struct entry *entry)
{
    const char *slash = strchr(path, '/');
    g_autofree char *top = slash == NULL ? g_strdup(path) : g_strndup(path, (gsize)(slash - path));
    g_autofree char *owner = NULL;
    bool is_folder = slash != NULL || entry->is_folder;
    const char *inner = slash == NULL ? "" : slash + 1;
    struct place place = {.reading = reading, .front = ""};
    struct exported_name exported;
    /* A student's name may begin with a dot; "._" is how macOS marks its own files. */
    if (!g_str_has_prefix(top, "._") && exported_name_read(top, is_folder, &exported)) {
        place.student = exported_student(reading, &exported);
        enum walk_on on = take(&place, is_folder ? inner : exported.file, entry);
        exported_name_clear(&exported);
        return on;
    }
    if (path_is_hidden(top) || (slash == NULL && is_folder && holds_grades(reading, top))) {
        return WALK_AROUND;
    }
    if (!is_folder && is_expected(reading, top)) {
        add_stray(reading, top);
        return WALK_ON;
    }
    owner = is_folder ? g_strdup(top) : owner_of_file(reading, top, &inner);
    if (owner == NULL && entry->refusal != NULL) { /* it may be a link to a student's folder */
        owner = g_strdup(top);
    }
    if (owner == NULL) {
        g_autofree char *shown = printable_line(top);
        g_printerr("zksim: %s is left out: its name does not tell whose work it is\n", shown);
        return WALK_ON;
    }
    place.student = student_of(reading, owner, owner);
    return take(&place, inner, entry);
}

/* ---- the class -------------------------------------------------------------------------------------------------------------- */

static bool is_too_much(const struct reading *reading)
{
    return reading->entries > CLASS_ENTRIES || reading->kept_octets > OCTETS(CLASS_SOURCES_MIB) ||
           reading->unpacked_octets > OCTETS(CLASS_UNPACKED_MIB);
}

static bool count(struct reading *reading, const struct entry *entry)
{
    reading->entries++;
    reading->unpacked_octets += entry->archive == NULL ? 0 : MIN(entry->octets, OCTETS(CLASS_UNPACKED_MIB) + 1);
    return !is_too_much(reading);
}

static enum walk_on visit_class(const struct entry *entry, void *data)
{
    struct reading *reading = data;
    const char *path = entry->path;
    if (!count(reading, entry)) {
        return WALK_END;
    }
    if (reading->only != NULL) {
        return take(&(struct place){reading, reading->only, "", 0}, path, entry);
    }
    if (reading->wrapper != NULL && !g_str_has_prefix(path, reading->wrapper)) {
        return WALK_ON; /* it is the wrapper itself, or hidden */
    }
    return take_for_owner(reading, reading->wrapper == NULL ? path : path + strlen(reading->wrapper), entry);
}

/* Who packs a class usually packs its folder.  That is no student's if it is alone, not made by Moodle, and without a lab's file of its own. */
static enum walk_on find_wrapper(const struct entry *entry, void *data)
{
    struct reading *reading = data;
    size_t length = strcspn(entry->path, "/");
    g_autofree char *top = g_strndup(entry->path, length);
    g_autofree char *front = g_strconcat(top, "/", NULL);
    struct exported_name exported;
    bool is_inside = entry->path[length] == '/';
    bool is_wrapper = !exported_name_read(top, true, &exported) &&
                      (is_inside ? !is_expected(reading, entry->path + length + 1) : entry->is_folder) &&
                      (reading->wrapper == NULL || strcmp(reading->wrapper, front) == 0);
    exported_name_clear(&exported);
    if (!count(reading, entry) || (!path_is_hidden(top) && !is_wrapper)) {
        g_clear_pointer(&reading->wrapper, g_free);
        return WALK_END;
    }
    if (!path_is_hidden(top) && reading->wrapper == NULL) {
        reading->wrapper = g_steal_pointer(&front);
    }
    return WALK_ON;
}

static gint compare_names(gconstpointer a, gconstpointer b)
{
    return strcmp((*(struct student *const *)a)->name, (*(struct student *const *)b)->name);
}

static GPtrArray *files_of_labs(const GPtrArray *labs)
{
    GPtrArray *names = g_ptr_array_new();
    for (guint i = 0; i < labs->len; i++) {
        for (const struct lab *lab = g_ptr_array_index(labs, i); lab != NULL; lab = lab->translation) {
            g_ptr_array_add(names, lab->file);
            for (char **file = lab->files; *file != NULL; file++) {
                g_ptr_array_add(names, *file);
            }
        }
    }
    return names;
}

GPtrArray *class_read(const GPtrArray *labs, const char *path, const struct grading *grading, GError **error)
{
    g_autoptr(GPtrArray) expected = files_of_labs(labs);
    g_autoptr(GPtrArray) students = g_ptr_array_new_with_free_func(free_student);
    g_autoptr(GHashTable) by_key = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);
    struct reading reading = {
        .path = path, .output = grading->output, .expected = expected, .students = students, .by_key = by_key};
    reading.lab = grading->lab;
    bool ok = true;
    if (grading->is_for_gradescope) {
        reading.only = student_of(&reading, "", "submission");
    } else if (g_file_test(path, G_FILE_TEST_IS_REGULAR)) {
        ok = walk_path(path, OCTETS(CLASS_UNPACKED_MIB), find_wrapper, &reading, error);
        reading.entries = reading.unpacked_octets = 0;
    }
    ok = ok && walk_path(path, OCTETS(CLASS_UNPACKED_MIB), visit_class, &reading, error);
    g_free(reading.wrapper);
    if (ok && is_too_much(&reading)) {
        g_set_error(error, USAGE_ERROR, 0,
                    "%s has more than %u files, %u MiB of sources or %u MiB unpacked; grade it in parts", path,
                    CLASS_ENTRIES, CLASS_SOURCES_MIB, CLASS_UNPACKED_MIB);
        return NULL;
    }
    if (ok && students->len == reading.strays) {
        g_set_error(error, USAGE_ERROR, 0,
                    "%s has no folders: one for each student is needed, or an export of Moodle or Canvas", path);
        return NULL;
    }
    g_ptr_array_sort(students, compare_names);
    return ok ? g_steal_pointer(&students) : NULL;
}
