#include "checker/drivers/labs/grading/class_names.h"

#include <string.h>

#define MOODLE "_assignsubmission_"
#define DIGITS "0123456789"
#define SEPARATORS " _-."

/* ---- exports ---------------------------------------------------------------------------------------------------------------- */

/* Both platforms write NAME_NUMBER. */
static void split_person(const char *name, gsize length, struct exported_name *read)
{
    g_autofree char *whole = g_strndup(name, length);
    char *last = strrchr(whole, '_');
    const bool has_number = last != NULL && last[1] != '\0' && last[1 + strspn(last + 1, DIGITS)] == '\0';
    read->number = g_strdup(has_number ? last + 1 : "");
    read->person = g_strndup(whole, has_number ? (gsize)(last - whole) : length);
}

/* Moodle takes underscores out of people's names, so the first mark is its own. */
static bool read_moodle(const char *name, bool is_folder, struct exported_name *read)
{
    const char *mark = strstr(name, MOODLE);
    if (mark == NULL || mark == name) {
        return false;
    }
    const char *end = mark + strlen(MOODLE);
    end += strcspn(end, "_");
    read->key = g_strndup(name, (gsize)(mark - name) + strlen(MOODLE));
    read->student = is_folder ? g_strdup(name) : g_strndup(name, (gsize)(end - name));
    read->file = g_strdup(is_folder || *end == '\0' ? "" : end + 1);
    read->is_of_moodle = true;
    split_person(name, (gsize)(mark - name), read);
    return true;
}

/* What follows the number and its underscore; NULL if they are not there. */
static const char *after_number(const char *text)
{
    size_t length = strspn(text, DIGITS);
    return length > 0 && text[length] == '_' ? text + length + 1 : NULL;
}

/* A text or a link that was typed into Canvas has no number of an attachment. */
static const char *canvas_file(const char *after_user)
{
    bool is_typed = strcmp(after_user, "text.html") == 0 || strcmp(after_user, "link.html") == 0;
    return is_typed ? after_user : after_number(after_user);
}

static bool skip_late(const char **text)
{
    bool is_late = g_ascii_strncasecmp(*text, "LATE_", strlen("LATE_")) == 0;
    *text += is_late ? strlen("LATE_") : 0;
    return is_late;
}

static bool read_anonymous(const char *name, struct exported_name *read)
{
    bool is_late = skip_late(&name);
    const char *end = g_str_has_prefix(name, "anon_") ? strchr(name + strlen("anon_"), '_') : NULL;
    const char *file = end == NULL ? NULL : canvas_file(end + 1);
    if (file != NULL) {
        char *student = g_strndup(name, (gsize)(end - name));
        *read = (struct exported_name){g_strdup(student), student,      g_strdup(file),
                                       g_strdup(""),      g_strdup(""), .is_late = is_late};
    }
    return file != NULL;
}

/* The first numbers count: the student chooses what follows them, and could write a neighbour's there. */
static bool read_canvas(const char *name, struct exported_name *read)
{
    for (const char *end = strchr(name, '_'); end != NULL; end = strchr(end + 1, '_')) {
        const char *user = end + 1;
        bool is_late = skip_late(&user);
        const char *rest = after_number(user);
        const char *file = rest == NULL ? NULL : canvas_file(rest);
        if (file != NULL) {
            GString *student = g_string_new_len(name, end + 1 - name);
            g_string_append_len(student, user, rest - 1 - user);
            *read = (struct exported_name){.key = g_strdup(student->str), .file = g_strdup(file), .is_late = is_late};
            split_person(student->str, student->len, read);
            read->student = g_string_free(student, FALSE);
            return true;
        }
    }
    return false;
}

bool exported_name_read(const char *name, bool is_folder, struct exported_name *read)
{
    *read = (struct exported_name){0};
    /* A file for Canvas may have Moodle's mark in the part that the student chose. */
    const char *mark = strstr(name, MOODLE);
    g_autofree char *front = mark == NULL ? g_strdup(name) : g_strndup(name, (gsize)(mark - name) + 1);
    struct exported_name trial = {0};
    bool is_canvas = !is_folder && (read_anonymous(front, &trial) || read_canvas(front, &trial));
    exported_name_clear(&trial);
    return is_canvas ? read_anonymous(name, read) || read_canvas(name, read) : read_moodle(name, is_folder, read);
}

void exported_name_clear(struct exported_name *read)
{
    g_clear_pointer(&read->key, g_free);
    g_clear_pointer(&read->student, g_free);
    g_clear_pointer(&read->file, g_free);
    g_clear_pointer(&read->person, g_free);
    g_clear_pointer(&read->number, g_free);
}

/* ---- a lab's files ---------------------------------------------------------------------------------------------------------- */

/* In small letters, with - for blanks and _, and without the .txt that editors and browsers add; in a new string. */
static char *plain(const char *name)
{
    char *text = g_strdelimit(g_ascii_strdown(name, -1), " _", '-');
    char *last = strrchr(text, '.');
    if (last != NULL && strcmp(last, ".txt") == 0 && strchr(text, '.') != last) {
        *last = '\0';
    }
    return text;
}

static const char *ending_of(const char *name)
{
    const char *dot = strrchr(name, '.');
    return dot == NULL ? name + strlen(name) : dot;
}

bool name_has_ending_of(const char *name, const char *other)
{
    g_autofree char *left = plain(name);
    g_autofree char *right = plain(other);
    return strcmp(ending_of(left), ending_of(right)) == 0;
}

bool name_stands_for(const char *name, const char *expected)
{
    g_autofree char *text = plain(name);
    g_autofree char *whole = plain(expected);
    g_autofree char *stem = g_strndup(whole, (gsize)(ending_of(whole) - whole));
    if (*stem == '\0' || strcmp(ending_of(text), ending_of(whole)) != 0) {
        return strcmp(text, whole) == 0;
    }
    for (const char *at = strstr(text, stem); at != NULL; at = strstr(at + 1, stem)) {
        const char *end = at + strlen(stem);
        if (end <= ending_of(text) && (at == text || !g_ascii_isalpha(at[-1])) && !g_ascii_isalpha(*end)) {
            return true;
        }
    }
    return false;
}

char *name_in_front(const char *name, const char *expected)
{
    for (const char *at = strpbrk(name, SEPARATORS); at != NULL; at = strpbrk(at + 1, SEPARATORS)) {
        /* The file's own name begins at the last place from which it can still be read. */
        const char *next = strpbrk(at + 1, SEPARATORS);
        if (name_stands_for(at + 1, expected) && (next == NULL || !name_stands_for(next + 1, expected))) {
            while (at > name && strchr(SEPARATORS, at[-1]) != NULL) {
                at--;
            }
            return at == name ? NULL : g_strndup(name, (gsize)(at - name));
        }
    }
    return NULL;
}

size_t name_of_archive(const char *name)
{
    static const char *const endings[] = {".zip", ".tar", ".tar.gz", ".tgz", ".tar.bz2", ".tar.xz", ".7z", ".rar"};
    size_t length = strlen(name);
    for (size_t i = 0; i < G_N_ELEMENTS(endings); i++) {
        size_t ending = strlen(endings[i]);
        if (length > ending && g_ascii_strcasecmp(name + length - ending, endings[i]) == 0) {
            return length - ending;
        }
    }
    /* Canvas numbers a file that is handed in again, as in lab.tar-1.gz. */
    const char *again = g_strrstr(name, ".tar-");
    bool is_again =
        again != NULL && strcmp(again + strlen(".tar-") + strspn(again + strlen(".tar-"), DIGITS), ".gz") == 0;
    return is_again ? (size_t)(again - name) : 0;
}

/* ---- paths ------------------------------------------------------------------------------------------------------------------ */

bool path_is_hidden(const char *path)
{
    g_auto(GStrv) parts = g_strsplit_set(path, "/", -1);
    for (char **part = parts; *part != NULL; part++) {
        if ((**part == '.' && strcmp(*part, "..") != 0) || strcmp(*part, "__MACOSX") == 0 ||
            strcmp(*part, "site-packages") == 0) {
            return true;
        }
    }
    return false;
}

char *path_within(const char *folder, const char *name)
{
    g_autofree char *whole = g_strconcat(folder, "/", name, NULL);
    g_auto(GStrv) parts = g_strsplit_set(whole, "/", -1);
    g_autoptr(GPtrArray) kept = g_ptr_array_new();
    for (char **part = parts; *part != NULL; part++) {
        if (strcmp(*part, "..") == 0 && kept->len == 0) {
            return NULL;
        }
        if (strcmp(*part, "..") == 0) {
            g_ptr_array_remove_index(kept, kept->len - 1);
        } else if (**part != '\0' && strcmp(*part, ".") != 0) {
            g_ptr_array_add(kept, *part);
        }
    }
    g_ptr_array_add(kept, NULL);
    return *name == '/' ? NULL : g_strjoinv("/", (char **)kept->pdata);
}
