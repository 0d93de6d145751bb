/* errands.h -- What visitors come for.  Each gets a visit whose server has not started, and draws its settings and its doings. */
#ifndef SIM_CONFORMANCE_ERRANDS_H
#define SIM_CONFORMANCE_ERRANDS_H

#include "sim/conformance/caller.h"

/* errand_sessions.c */
void errand_timeouts(struct visit *visit);
void errand_passwords(struct visit *visit);
void errand_expiry(struct visit *visit);
void errand_crowd(struct visit *visit);
void errand_bad_handshakes(struct visit *visit);
void errand_read_only(struct visit *visit);
void errand_local_sessions(struct visit *visit);

/* errand_requests.c */
void errand_cut_requests(struct visit *visit);
void errand_odd_requests(struct visit *visit);
void errand_odd_paths(struct visit *visit);
void errand_large_requests(struct visit *visit);
void errand_unknown_requests(struct visit *visit);

/* errand_proofs.c */
void errand_digests(struct visit *visit);
void errand_sasl(struct visit *visit);
void errand_certificates(struct visit *visit);

/* errand_acls.c */
void errand_networks(struct visit *visit);
void errand_addresses(struct visit *visit);
void errand_subjects(struct visit *visit);
void errand_permissions(struct visit *visit);
void errand_acls_shown(struct visit *visit);

/* errand_watches.c */
void errand_watches(struct visit *visit);

/* errand_znodes.c */
void errand_mortals(struct visit *visit);
void errand_listings(struct visit *visit);

/* errand_quotas.c */
void errand_limits(struct visit *visit);
void errand_statistics(struct visit *visit);

/* errand_figures.c */
void errand_figures(struct visit *visit);
void errand_masks(struct visit *visit);

/* errand_files.c, errand_damage.c, errand_old_files.c */
void errand_files(struct visit *visit);
void errand_damaged_log(struct visit *visit);
void errand_damaged_snapshot(struct visit *visit);
void errand_made_snapshot(struct visit *visit);
void errand_made_log(struct visit *visit);
void errand_epoch_files(struct visit *visit);

/* errand_reconfig.c */
void errand_bad_reconfigs(struct visit *visit);
void errand_good_reconfig(struct visit *visit);

/* errand_votes.c */
void errand_votes(struct visit *visit);

#endif
