/* libc_memory.c -- Other ways than malloc() to get memory. */
#define _GNU_SOURCE /* NOLINT(bugprone-reserved-identifier,readability-identifier-naming) */
#include <sys/mman.h>
#include <wchar.h>

#include "sim/plugin/c/libc/libc_internal.h"

#define PAGE_OCTETS ((size_t)4096)

static size_t in_whole_pages(size_t size)
{
    return size > HEAP_OCTETS_MAX ? size : (size + PAGE_OCTETS - 1) / PAGE_OCTETS * PAGE_OCTETS;
}

static void *node_pvalloc(size_t size)
{
    libc_need_heap();
    return memset(heap_allocate(in_whole_pages(size), PAGE_OCTETS, CALLER), 0, in_whole_pages(size));
}

static void *node_mmap(const void *hint, size_t size, int protection, int flags)
{
    (void)hint;
    if ((flags & (MAP_ANONYMOUS | MAP_FIXED)) != MAP_ANONYMOUS || (protection & PROT_EXEC) != 0) {
        contain_fail("calls mmap() for a file, a fixed address or code, which does not work in a node of zksim: use "
                     "malloc() or zksim_read()",
                     CALLER);
    }
    return node_pvalloc(size);
}

/* A part of a mapping stays with the node. */
static int node_munmap(void *first, size_t size)
{
    libc_need_heap();
    if (heap_is_block(first, in_whole_pages(size))) {
        heap_release(first, CALLER);
    }
    return 0;
}

static wchar_t *node_wcsdup(const wchar_t *text)
{
    libc_need_heap();
    size_t size = (wcslen(text) + 1) * sizeof *text;
    return memcpy(heap_allocate(size, 0, CALLER), text, size);
}

const struct libc_import libc_memory_imports[] = {
    {"pvalloc", (uintptr_t)node_pvalloc, false},
    {"mmap mmap64", (uintptr_t)node_mmap, false},
    {"munmap", (uintptr_t)node_munmap, false},
    {"wcsdup", (uintptr_t)node_wcsdup, false},
    {NULL, 0, false},
};
