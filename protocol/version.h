/* version.h -- Which ZooKeeper a server or client behaves like, where others can tell.  docs/reference/versions.md has the table for users.
 *
 * New in 3.9, and where it is decided:
 *   ZOOKEEPER-2590         exists needs READ                                               pipeline/answer.c
 *   ZOOKEEPER-4655         watch events carry the transaction's zxid                       pipeline/answer.c
 *   ZOOKEEPER-4026         a multi knows create2, and cannot be decoded with a bad create  pipeline/prep_txn.c
 *   ZOOKEEPER-4240         ACLs may name IPv6 addresses                                    pipeline/access.c
 *   ZOOKEEPER-4466         watches of several modes on one path                            tree/watch.c
 *   ZOOKEEPER-4471, -4472  watches are removed by their mode                               tree/watch.c
 *   ZOOKEEPER-4508         a client that hears nothing ends its session                    client/link.c
 * Some of it also reached later releases of 3.8.
 */
#ifndef PROTOCOL_VERSION_H
#define PROTOCOL_VERSION_H

enum zookeeper_version {
    ZOOKEEPER_3_8, /* 3.8.0, as Debian ships it */
    ZOOKEEPER_3_9, /* the end of that branch */
};

#endif
