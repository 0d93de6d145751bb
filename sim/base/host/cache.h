/* cache.h -- Names the entries of ~/.cache/zksim, and bounds their size.
 *
 * An entry is a file or a folder.  At most once an hour, those that were used least recently are removed until 1 GiB
 * remains.  An entry stays if it was used within that hour, or if a process holds it.  Its name must match its
 * part's pattern in cache.c, or it is never removed.
 */
#ifndef SIM_BASE_HOST_CACHE_H
#define SIM_BASE_HOST_CACHE_H

enum cache_part {
    CACHE_COMPILED,   /* protocols in C, and the Java host */
    CACHE_CLASSES,    /* those that ClassCache.java has rewritten, and those of Java sources */
    CACHE_REPEATABLE, /* runs that have passed the check of determinism */
    CACHE_OUTPUT,     /* of copies that ended early */
    CACHE_REVISIONS,  /* guard's bases */
    CACHE_BUGS,       /* the known bugs of guard's jars */
    CACHE_PARTS,
};

/* Returns the absolute path of an entry, or with NULL that of the part's folder, in a new string.  It makes nothing. */
char *cache_path(enum cache_part part, const char *name);

/* Call it before an entry is read or written.  It also prunes the cache, if that is due. */
void cache_use(const char *entry);

/* Returns a file descriptor, or -1.  The entry stays while that is open. */
int cache_hold(const char *entry);

#endif
