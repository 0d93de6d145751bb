/* Describes a client's state as text. */
#include "protocol/base/text.h"
#include "protocol/client/client_internal.h"

void client_describe(const struct node *node, struct text_builder *text)
{
    struct client_status status;
    client_status(node, &status);
    text_add(text, session_state_name((int32_t)status.state));
    if (status.session != 0) {
        text_add(text, ", session ");
        text_add_hex(text, (uint64_t)status.session);
    }
    if (status.server != 0) {
        text_add(text, ", at server ");
        text_add_decimal(text, status.server);
    }
    text_add(text, ", ");
    text_add_decimal(text, (int64_t)status.waiting);
    text_add(text, " unanswered requests");
}
