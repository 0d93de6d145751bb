#include "sim/plugin/c/values/debug_info.h"

#include <dwarf.h>
#include <fcntl.h>
#include <string.h>
#include <unistd.h>

#define NESTING_MAX 64
#define PAYLOAD_PREFIX "zksim_payload_"
#define LOG_NAME "zksim_log_layout"

struct scan {
    struct debug_info *info;
    struct type_source source;
    GArray *found;       /* struct found */
    const char *file;    /* that is being scanned */
    const char *runtime; /* the folder of the file that defines zksim_attach(); NULL: not seen yet */
};

struct found {
    Dwarf_Die entry;
    const char *file;
};

static const char *folder_of(const char *file)
{
    char *folder = g_path_get_dirname(file);
    const char *kept = g_intern_string(folder);
    g_free(folder);
    return kept;
}

/* ---- finding the entries ---- */

static void note_function(struct scan *scan, Dwarf_Die *entry, const char *name)
{
    Dwarf_Addr address, base, end;
    if (name != NULL && dwarf_ranges(entry, 0, &base, &address, &end) > 0) {
        g_hash_table_insert(scan->info->functions, GSIZE_TO_POINTER(address), (gpointer)(uintptr_t)type_quote(name));
        scan->runtime = strcmp(name, "zksim_attach") == 0 ? folder_of(scan->file) : scan->runtime;
    }
}

static void note_struct(struct scan *scan, Dwarf_Die *entry, const char *scope, const char *name)
{
    if (name != NULL && !dwarf_hasattr(entry, DW_AT_declaration)) {
        g_hash_table_insert(scan->source.definitions, g_strconcat(scope, name, NULL), g_memdup2(entry, sizeof *entry));
    }
}

/* Within a function, only a location tells a static variable from an automatic one. */
static void note_variable(struct scan *scan, Dwarf_Die *entry, bool is_in_function)
{
    if (dwarf_hasattr(entry, DW_AT_location) ||
        !(is_in_function || dwarf_hasattr(entry, DW_AT_declaration) || dwarf_hasattr(entry, DW_AT_const_value))) {
        g_array_append_val(scan->found, ((struct found){*entry, scan->file}));
    }
}

static void scan_children(struct scan *scan, Dwarf_Die *parent, const char *scope, bool is_in_function, int depth)
{
    Dwarf_Die entry;
    for (int status = dwarf_child(parent, &entry); status == 0; status = dwarf_siblingof(&entry, &entry)) {
        int tag = dwarf_tag(&entry);
        const char *name = dwarf_diename(&entry);
        bool is_struct = tag == DW_TAG_structure_type || tag == DW_TAG_class_type || tag == DW_TAG_union_type;
        bool is_function = tag == DW_TAG_subprogram && !dwarf_hasattr(&entry, DW_AT_declaration);
        if (is_struct || tag == DW_TAG_variable || tag == DW_TAG_member) {
            g_hash_table_insert(scan->source.scopes, entry.addr, (gpointer)(uintptr_t)scope);
        }
        if (is_struct) {
            note_struct(scan, &entry, scope, name);
        } else if (is_function) {
            note_function(scan, &entry, name);
        } else if (tag == DW_TAG_variable) {
            note_variable(scan, &entry, is_in_function);
        }
        if (depth < NESTING_MAX &&
            (is_struct || is_function || tag == DW_TAG_namespace || tag == DW_TAG_lexical_block)) {
            char *inner = g_strconcat(scope, name, "::", NULL);
            scan_children(scan, &entry, g_intern_string(inner), is_in_function || is_function, depth + 1);
            g_free(inner);
        }
    }
}

static bool is_c_or_cpp(int language)
{
    static const int known[] = {DW_LANG_C89,
                                DW_LANG_C,
                                DW_LANG_C99,
                                DW_LANG_C11,
                                DW_LANG_C_plus_plus,
                                DW_LANG_C_plus_plus_03,
                                DW_LANG_C_plus_plus_11,
                                DW_LANG_C_plus_plus_14,
                                0x2a, /* C++17, C++20 and C17 have no names in older headers */
                                0x2b,
                                0x2c};
    for (size_t i = 0; i < G_N_ELEMENTS(known); i++) {
        if (known[i] == language) {
            return true;
        }
    }
    return false;
}

static void scan_units(struct scan *scan, Dwarf *dwarf)
{
    Dwarf_Die top;
    for (Dwarf_CU *unit = NULL; dwarf_get_units(dwarf, unit, &unit, NULL, NULL, &top, NULL) == 0;) {
        if (top.addr != NULL && dwarf_diename(&top) != NULL && is_c_or_cpp(dwarf_srclang(&top))) {
            scan->file = g_intern_string(dwarf_diename(&top));
            scan_children(scan, &top, "", false, 0);
        }
    }
}

/* ---- where a variable is ---- */

static bool read_constant(Dwarf_Attribute *location, const Dwarf_Op *step, uint64_t *number)
{
    Dwarf_Attribute indexed;
    if (step->atom == DW_OP_addrx || step->atom == DW_OP_GNU_addr_index) {
        return dwarf_getlocation_attr(location, step, &indexed) == 0 && dwarf_formaddr(&indexed, number) == 0;
    }
    bool is_literal = step->atom >= DW_OP_lit0 && step->atom <= DW_OP_lit31;
    *number = is_literal ? (uint64_t)(step->atom - DW_OP_lit0) : step->number;
    return is_literal || step->atom == DW_OP_addr || (step->atom >= DW_OP_const1u && step->atom <= DW_OP_consts);
}

/* Applies one step of an expression, whose last constant was `operand`.  Returns false for a step that no static
 * variable needs. */
static bool apply(const Dwarf_Op *step, uint64_t operand, struct piece *piece)
{
    switch (step->atom) {
    case DW_OP_plus:
    case DW_OP_plus_uconst:
        *(piece->kind == PIECE_COMPUTED ? &piece->addend : &piece->address) +=
            step->atom == DW_OP_plus ? operand : step->number;
        return true;
    case DW_OP_mul:
        piece->factor *= operand;
        return piece->kind == PIECE_COMPUTED;
    case DW_OP_deref_size:
        *piece = (struct piece){PIECE_COMPUTED, piece->address, .factor = 1};
        return step->number == 1;
    case DW_OP_stack_value:
        *piece = piece->kind == PIECE_COMPUTED ? *piece : (struct piece){PIECE_COMPUTED, .addend = piece->address};
        return true;
    case DW_OP_form_tls_address:
    case DW_OP_GNU_push_tls_address:
        piece->kind = PIECE_THREAD;
        return true;
    default:
        return false;
    }
}

/* Returns false if the variable is not static. */
static bool read_pieces(Dwarf_Die *entry, uint64_t size, GArray *pieces)
{
    Dwarf_Attribute location;
    Dwarf_Op *steps = NULL;
    size_t count = 0;
    if (dwarf_attr(entry, DW_AT_location, &location) != NULL && dwarf_getlocation(&location, &steps, &count) != 0) {
        return false;
    }
    struct piece piece = {.kind = PIECE_MISSING};
    uint64_t operand = 0, constant;
    for (size_t i = 0; i < count; i++) {
        if (steps[i].atom == DW_OP_piece) {
            piece.size = MIN(steps[i].number, size);
            size -= piece.size;
            g_array_append_val(pieces, piece);
            piece = (struct piece){.kind = PIECE_MISSING};
        } else if (read_constant(&location, &steps[i], &constant)) {
            operand = constant;
            piece = piece.kind == PIECE_MISSING ? (struct piece){PIECE_STORED, .address = constant} : piece;
        } else if (!apply(&steps[i], operand, &piece)) {
            return false;
        }
    }
    piece.size = size;
    if (size > 0) {
        g_array_append_val(pieces, piece);
    }
    return pieces->len > 0;
}

/* ---- variables ---- */

/* A definition may stand apart from its declaration, which has the scope. */
static const char *scope_of(const struct scan *scan, Dwarf_Die *entry)
{
    Dwarf_Attribute attribute;
    Dwarf_Die declaration;
    bool is_apart = dwarf_formref_die(dwarf_attr(entry, DW_AT_specification, &attribute), &declaration) != NULL;
    const char *scope = g_hash_table_lookup(scan->source.scopes, is_apart ? declaration.addr : entry->addr);
    return scope == NULL ? "" : scope;
}

static bool is_constant(Dwarf_Die *entry)
{
    Dwarf_Attribute attribute;
    Dwarf_Die type = *entry;
    for (int depth = 0;
         depth < NESTING_MAX && dwarf_formref_die(dwarf_attr_integrate(&type, DW_AT_type, &attribute), &type) != NULL;
         depth++) {
        int tag = dwarf_tag(&type);
        if (tag != DW_TAG_typedef && tag != DW_TAG_array_type && tag != DW_TAG_volatile_type) {
            return tag == DW_TAG_const_type;
        }
    }
    return false;
}

static bool is_of_user(const struct scan *scan, struct found *found, const struct variable *variable)
{
    const char *header = dwarf_decl_file(&found->entry);
    bool is_of_system =
        header != NULL && (g_str_has_prefix(header, "/usr/include/") || strstr(header, "/include/c++/") != NULL);
    return !is_of_system && folder_of(found->file) != scan->runtime && !g_str_has_prefix(variable->scope, "std::") &&
           !g_str_has_prefix(variable->name, "__") && !g_str_has_prefix(variable->name, "zksim_") &&
           !is_constant(&found->entry);
}

/* Whether memory holds any of it.  Within a function, a variable that is a mere constant is an automatic one. */
static bool is_in_memory(const GArray *pieces)
{
    bool is = pieces->len == 1 && g_array_index(pieces, struct piece, 0).kind == PIECE_MISSING;
    for (guint i = 0; i < pieces->len; i++) {
        const struct piece *piece = &g_array_index(pieces, struct piece, i);
        is = is || piece->kind == PIECE_STORED || piece->kind == PIECE_THREAD || piece->factor != 0;
    }
    return is;
}

/* `addresses` has those of the variables so far: an inlined function or a header repeats its variables. */
static void add_variable(struct scan *scan, struct found *found, GHashTable *addresses)
{
    Dwarf_Die *entry = &found->entry;
    struct variable variable = {
        .name = g_intern_string(dwarf_diename(entry)), .scope = scope_of(scan, entry), .file = found->file};
    bool is_payload = variable.name != NULL && g_str_has_prefix(variable.name, PAYLOAD_PREFIX);
    bool is_log = g_strcmp0(variable.name, LOG_NAME) == 0;
    if (variable.name == NULL || !(is_payload || is_log || is_of_user(scan, found, &variable))) {
        return;
    }
    dwarf_decl_line(entry, &variable.line);
    variable.type = type_of(&scan->source, entry);
    variable.pieces = g_array_new(FALSE, FALSE, sizeof(struct piece));
    if (read_pieces(entry, variable.type->size, variable.pieces) && is_in_memory(variable.pieces)) {
        const struct piece *first = &g_array_index(variable.pieces, struct piece, 0);
        if (first->kind != PIECE_STORED || g_hash_table_add(addresses, GSIZE_TO_POINTER(first->address))) {
            GArray *declarations = is_log ? scan->info->logs : scan->info->payloads;
            g_array_append_val(is_payload || is_log ? declarations : scan->info->variables, variable);
            return;
        }
    }
    g_array_free(variable.pieces, TRUE);
}

/* Compilers list variables in different orders. */
static gint compare_variables(gconstpointer a, gconstpointer b)
{
    const struct variable *left = a, *right = b;
    int by_file = strcmp(left->file, right->file);
    return by_file != 0                ? by_file
           : left->line != right->line ? (left->line > right->line) - (left->line < right->line)
                                       : strcmp(left->name, right->name);
}

/* A name that is taken gets its file and line:  count@log.c:12 */
static void name_variables(GArray *variables)
{
    GHashTable *taken = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);
    for (guint i = 0; i < variables->len; i++) {
        struct variable *variable = &g_array_index(variables, struct variable, i);
        GString *name = g_string_append(g_string_new(variable->scope), variable->name);
        char *file = g_path_get_basename(variable->file);
        while (g_hash_table_contains(taken, name->str)) {
            g_string_append_printf(name, "@%s:%d", file, variable->line);
        }
        variable->quoted = type_quote(name->str);
        g_hash_table_add(taken, g_string_free(name, FALSE));
        g_free(file);
    }
    g_hash_table_destroy(taken);
}

static void read_all(struct debug_info *info, Dwarf *dwarf)
{
    struct scan scan = {
        .info = info,
        .source = {.scopes = g_hash_table_new(NULL, NULL),
                   .definitions = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, g_free),
                   .made = info->types},
        .found = g_array_new(FALSE, FALSE, sizeof(struct found)),
    };
    GHashTable *addresses = g_hash_table_new(NULL, NULL);
    scan_units(&scan, dwarf);
    for (guint i = 0; i < scan.found->len; i++) {
        add_variable(&scan, &g_array_index(scan.found, struct found, i), addresses);
    }
    g_array_sort(info->variables, compare_variables);
    g_array_sort(info->payloads, compare_variables);
    g_array_sort(info->logs, compare_variables);
    name_variables(info->variables);
    g_hash_table_destroy(addresses);
    g_hash_table_destroy(scan.source.scopes);
    g_hash_table_destroy(scan.source.definitions);
    g_array_free(scan.found, TRUE);
}

const struct debug_info *debug_info_read(const char *path)
{
    struct debug_info *info = g_new(struct debug_info, 1);
    *info = (struct debug_info){.variables = g_array_new(FALSE, FALSE, sizeof(struct variable)),
                                .payloads = g_array_new(FALSE, FALSE, sizeof(struct variable)),
                                .logs = g_array_new(FALSE, FALSE, sizeof(struct variable)),
                                .functions = g_hash_table_new(NULL, NULL),
                                .types = g_hash_table_new(NULL, NULL)};
    int file = open(path, O_RDONLY | O_CLOEXEC);
    Dwarf *dwarf = file < 0 ? NULL : dwarf_begin(file, DWARF_C_READ);
    if (dwarf != NULL) {
        read_all(info, dwarf);
        dwarf_end(dwarf);
    }
    if (file >= 0) {
        close(file);
    }
    return info;
}
