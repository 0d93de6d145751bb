/* handles.h -- What the runtime for Apache's C client shows to zksim's event loop (../c_client.h). */
#ifndef SIM_PLUGIN_C_INSIDE_HANDLES_H
#define SIM_PLUGIN_C_INSIDE_HANDLES_H

#define HANDLES_MAX 16

struct timeval;

/* It lies among the plug-in's variables, so each node has its own. */
struct zksim_handles {
    int (*interest)(void *handle, int *descriptor, int *events, struct timeval *timeout);
    int (*process)(void *handle, int events);
    struct zksim_handle {
        void *handle;           /* NULL: the entry is free */
        int descriptor, events; /* that it waits for */
    } open[HANDLES_MAX];
};

#endif
