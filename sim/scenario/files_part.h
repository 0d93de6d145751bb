/* files_part.h -- The files that a scenario or a run reads and writes, which the playground lacks (part.h). */
#ifndef SIM_SCENARIO_FILES_PART_H
#define SIM_SCENARIO_FILES_PART_H

#include "sim/base/files/folder.h"
#include "sim/base/files/text_file.h"
#include "sim/base/host/cache.h"
#include "sim/base/host/part.h"
#include "sim/scenario/deployment/deployment.h"
#include "sim/scenario/protocol_path.h"
#include "sim/store/data_directory.h"
#include "sim/store/inheritance.h"

/* clang-format off */
#define FILES_FUNCTIONS(X) \
    X(protocol_path_find_fixed) X(deployment_is_meant) X(deployment_parse) X(deployment_free) \
    X(data_directory_check) X(data_directory_load) X(data_directory_save) \
    X(inheritance_take) X(inheritance_record) X(inheritance_free) \
    X(cache_path) X(cache_use) X(text_file_read) X(folder_names) X(g_mkdir_with_parents) X(g_file_set_contents)
struct files_part { FILES_FUNCTIONS(PART_FIELD) };
/* clang-format on */
extern const struct files_part *const files_part;
#define FILES PART(files_part, "a file")

#endif
