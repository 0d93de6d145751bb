/* embed.h -- A file of the source tree as text within the program, so that it always fits the program, wherever that lies. */
#ifndef SIM_PLUGIN_EMBED_H
#define SIM_PLUGIN_EMBED_H

/* Defines `const char name[]`, ended by a zero octet; `path` counts from the top folder. */
/* NOLINTBEGIN(bugprone-macro-parentheses): a name that is declared takes none */
#define EMBED(name, path)                                                                                              \
    extern const char name[];                                                                                          \
    __asm__(".section .rodata\n.global " #name "\n" #name ":\n.incbin \"" path "\"\n.byte 0\n.previous\n")
/* NOLINTEND(bugprone-macro-parentheses) */

#endif
