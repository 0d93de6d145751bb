/* restores.h -- The values of OBSERVE_BAD_RESTORE, which Restores.java and Loader.java fill.
 *
 * Its text is "KIND: WORDS", and is stored as that of a program's fact.  Histories store the numbers of this file.
 */
#ifndef SIM_RECORD_RESTORES_H
#define SIM_RECORD_RESTORES_H

enum restore_source {
    RESTORE_NEWEST, /* the snapshot that the server would load now */
    RESTORE_OLDER,  /* it has begun a newer one */
    RESTORE_PURGED, /* the snapshot gave the live state with the files from before a purge */
    RESTORE_SENT,   /* a SNAP */
};

/* What tells the causes of a failure apart. */
enum restore_sign {
    SIGN_UNKNOWN_ACL = 1 << 0,     /* a znode of the snapshot has a number that the snapshot's table of ACLs lacks */
    SIGN_ACL_NOT_ENTERED = 1 << 1, /* the create of a znode that the snapshot has left its ACL out of the table */
    SIGN_ACL_NOT_SET = 1 << 2,     /* such a create left the znode with another ACL's number */
    SIGN_EARLY_DIGEST = 1 << 3,    /* only the digest is wrong, and a later transaction had begun when it was written */
    SIGN_OF_FILES = 1 << 4,        /* a file cannot be read, or the logs have a gap */
    SIGN_OF_ACL = 1 << 5,          /* only ACLs differ, or loading fails to find one */
    SIGN_OF_ORPHANS = 1 << 6,      /* all that differs is what creates left out of a parent that the replay had made */
};

#endif
