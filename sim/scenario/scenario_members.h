/* scenario_members.h -- Servers with the ids and host names of a real ensemble.
 *
 *   member 20 zk2.example.org
 *   member 5 observer
 *
 * A server has an id, which users write and read, and a number, by which the simulator and the checker index it.  Numbers count from 1:
 * first the voters, then the observers, then the spares, each in the order of their ids.  Without `member` lines, id and number are equal.
 * The spares of `set spares` have the ids after the highest one.
 *
 * Memory: plain data; host names are interned strings.
 */
#ifndef SIM_SCENARIO_SCENARIO_MEMBERS_H
#define SIM_SCENARIO_SCENARIO_MEMBERS_H

#include <glib.h>

#include "protocol/server/server.h"

#define MEMBER_ID_MAX INT64_C(999999999999999999)
#define MEMBER_HOST_MAX 253U

struct scenario;
struct scenario_line;

struct scenario_members {
    uint32_t count;                          /* 0: there is no `member` line */
    struct member items[SERVER_MEMBERS_MAX]; /* by number - 1 */
    const char *hosts[SERVER_MEMBERS_MAX];   /* by number - 1; NULL: it has no name */
    char letters[SERVER_MEMBERS_MAX + 1];    /* by number - 1, from the `candidates` line; only for parsing */
};

void scenario_parse_member(struct scenario_line *line, struct scenario *scenario);

/* `candidates A B C` names the voters in the order in which they win an election among equals. */
void scenario_parse_candidates(struct scenario_line *line, struct scenario *scenario);

/* Returns the number of the candidate that `text` names, or 0. */
uint32_t scenario_members_candidate(const struct scenario_members *members, const char *text);

/* Frees a list such as "A,4", and returns it with ids for its candidates. */
char *scenario_members_with_ids(const struct scenario_members *members, char *list);

server_id_t scenario_members_id(const struct scenario_members *members, uint32_t number);

/* 0: no server can have this id. */
uint32_t scenario_members_number(const struct scenario_members *members, server_id_t id);

uint32_t scenario_members_count(const struct scenario_members *members, enum member_role role);

/* Whether a server runs on this host. */
bool scenario_members_have_host(const struct scenario_members *members, const char *host);

/* Returns the number of the server that `text` names by its id, its letter or its host.  Otherwise it fails at that word and returns 0. */
uint32_t scenario_read_server(struct scenario_line *line, uint32_t word, const char *text);

/* The same for the next word.  Without `member` lines, it takes any number up to `most`. */
uint32_t scenario_take_server(struct scenario_line *line, uint32_t most);

/* The servers after it move up and keep their ids. */
void scenario_members_remove(struct scenario_members *members, uint32_t number);

/* Gives the spares of `set spares` lines of their own, so that they keep their ids when another server is removed. */
void scenario_members_add_spares(struct scenario_members *members, uint32_t servers);

void scenario_members_print(const struct scenario_members *members, GString *out);

#endif
