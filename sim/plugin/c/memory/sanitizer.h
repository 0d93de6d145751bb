/* sanitizer.h -- What the compiler's address sanitizer needs at run time for a plug-in's stack and variables.
 *
 * The sanitizer's own library would have to be loaded before zksim starts.  It would also keep one picture of memory,
 * although nodes swap their variables and are restored from copies.  So zksim serves the calls itself, as a kernel
 * does.  The heap has its own checks (heap.h), and the runtime reports undefined behaviour (inside_sanitizer.c).
 *
 * One shadow byte describes eight bytes of memory.  It is 0 if all may be used, 1 to 7 if only so many may, and else
 * it tells what kind of guard they are.  The compiled code writes the shadow of its stack frames itself.
 */
#ifndef SIM_PLUGIN_C_MEMORY_SANITIZER_H
#define SIM_PLUGIN_C_MEMORY_SANITIZER_H

#include "protocol/base/arena.h"
#include "sim/plugin/program.h"

/* The variables that a node's sources have registered.  It lies in the node's arena. */
struct sanitizer_node;

/* The shadow of a stack address is at this offset plus an eighth of the address. */
uint64_t sanitizer_shadow_offset(void);

/* Maps the shadow of the stack.  Returns false if its addresses are taken. */
bool sanitizer_prepare(void);

/* Returns NULL if the program is not sanitized. */
struct sanitizer_node *sanitizer_create(struct arena *arena, const struct plugin_program *program);

/* Chooses the node that the other functions are about. */
void sanitizer_enter(struct sanitizer_node *node);

/* Until the next step, the plug-in may use the first bytes of this buffer and no others. */
void sanitizer_lend(const void *buffer, size_t capacity, size_t used);
void sanitizer_finish_step(void);

/* `size` is not 0.  Nothing on the stack below `stack_end` is alive. */
void sanitizer_check_access(uintptr_t address, size_t size, bool writes, uintptr_t stack_end);

/* These serve the runtime (host.h). */
void sanitizer_add_variables(const void *descriptions, size_t count);
void sanitizer_mark_stack(uintptr_t address, size_t size, int guard);

/* Removes the guards of frames that end without returning. */
void sanitizer_forget_stack(void);

/* Sanitized code also writes the shadow of a coroutine's stack, which lies in the node's memory.  If a fault at this
 * address is such a write, this maps the page and returns true.  Nothing reads that shadow. */
bool sanitizer_map_shadow(const void *address, uintptr_t stack_pointer);

#endif
