#include "protocol/message.h"

#include <string.h>

#include "protocol/commit/commit_message.h"
#include "protocol/recipes/strawman.h"
#include "protocol/wire/language.h"

static const char *plugin_message_name(bool from_server, struct bytes octets)
{
    (void)from_server;
    return memchr(octets.data, 0, bytes_size(octets)) == NULL ? NULL : (const char *)octets.data;
}

static const struct language plugin_language = {.name = plugin_message_name, .class = CLASS_COMMIT};

#define LANGUAGE(channel, name, silence, language) [channel] = &language,

static const struct language *const languages[] = {CHANNELS(LANGUAGE)};

const struct language *channel_language(enum channel channel)
{
    return languages[channel];
}

enum move_class message_class(enum channel channel, struct bytes octets)
{
    const struct language *language = languages[channel];
    return language->class_of == NULL ? language->class : language->class_of(octets);
}

const char *message_name(enum channel channel, bool from_server, struct bytes octets)
{
    const char *name = languages[channel]->name(from_server, octets);
    return name == NULL ? "?" : name;
}

/* The one at `index`, or NULL, and `index` less by how many there are. */
static const char *name_at(const struct language *language, size_t *index)
{
    for (size_t i = 0; language->words != NULL && language->words[i] != NULL; i++) {
        if ((*index)-- == 0) {
            return language->words[i];
        }
    }
    for (int32_t type = 0; language->type_name != NULL && type <= language->type_max; type++) {
        const char *name = language->type_name(type);
        if (name != NULL && (*index)-- == 0) {
            return name;
        }
    }
    return NULL;
}

const char *message_names(const void *self, size_t index)
{
    (void)self;
    const char *name = NULL;
    for (size_t channel = CHANNEL_COUNT; channel > 0 && name == NULL; channel--) {
        name = name_at(languages[channel - 1], &index);
    }
    return name;
}
