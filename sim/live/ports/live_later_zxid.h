/* live_later_zxid.h -- Says why a server closed the connection of a client that has seen a later zxid than its own.
 *
 * The client only sees the close, and tries again for ever.  So each zxid is told once, whichever server refuses it.
 * After LATER_ZXIDS_KEPT of them, at most one more is told a minute.
 */
#ifndef SIM_LIVE_PORTS_LIVE_LATER_ZXID_H
#define SIM_LIVE_PORTS_LIVE_LATER_ZXID_H

#include "protocol/base/types.h"

#define LATER_ZXIDS_KEPT 16U

struct later_zxids {
    struct later_zxid {
        zxid_t seen;
        bool is_elsewhere; /* another server has it */
    } told[LATER_ZXIDS_KEPT];
    uint64_t count;
    int64_t told_us; /* when the last one was told */
};

struct peer;

/* Its server has just closed the connection. */
void later_zxid_tell(const struct peer *peer);

#endif
