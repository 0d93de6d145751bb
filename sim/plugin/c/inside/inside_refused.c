/* inside_refused.c -- Functions of the C library that would reach outside the node. */
#include "inside.h"

/* NOLINTBEGIN(readability-identifier-naming): the C library and the compilers choose these names */
/* A node has no environment.  Libraries read it when they start, so that must not end the node. */
char *getenv(const char *name)
{
    (void)name;
    return 0;
}

char *secure_getenv(const char *name)
{
    (void)name;
    return 0;
}

#define REFUSED(function, instead)                                                                                     \
    void function(void) __attribute__((weak)); /* unless the user defines one of that name */                          \
    void function(void)                                                                                                \
    {                                                                                                                  \
        host->fail("calls " #function "(), which does not work in a node of zksim: " instead,                          \
                   __builtin_return_address(0));                                                                       \
    }
#define REFUSED_HERE(function, instead)
#define REFUSED_THERE REFUSED
#include "refused.h"
/* NOLINTEND(readability-identifier-naming) */
