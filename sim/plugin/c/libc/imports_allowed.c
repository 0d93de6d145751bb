/* imports_allowed.c -- The parts of the C library that work in a node, and what a node uses instead of the others.
 *
 * Each list holds names that are separated by blanks, in which * stands for any text.
 */
#include <string.h>

#include "sim/plugin/c/libc/imports.h"

static const char *const allowed[] = {
    /* bytes and texts */
    "memccpy memchr memcmp memcmpeq memcpy memfrob memmem memmove mempcpy memrchr memset rawmemchr bcmp bcopy bzero "
    "explicit_bzero swab index rindex stpcpy stpncpy strcasecmp strcasestr strcat strchr strchrnul strcmp strcoll "
    "strcpy strcspn strlcat strlcpy strlen strncasecmp strncat strncmp strncpy strnlen strpbrk strrchr strsep strspn "
    "strstr strtok_r strverscmp strxfrm basename dirname fnmatch getsubopt",
    "isalnum isalpha isascii isblank iscntrl isdigit isgraph islower isprint ispunct isspace isupper isxdigit toascii "
    "tolower toupper _tolower _toupper ctype_*",
    /* wide characters */
    "isw* tow* wctype wctrans wcwidth btowc wctob wmem* wcpcpy wcpncpy wcsc* wcsl* wcsn* wcsp* wcsr* wcss* wcst* "
    "wcsw* wcsx* mblen mbr* mbs* mbtowc wcrtomb wctomb c8rtomb c16rtomb c32rtomb",
    /* formats and numbers */
    "snprintf sprintf vsnprintf vsprintf swprintf vswprintf sscanf vsscanf swscanf vswscanf atof atoi atol atoll "
    "strtod strtof strtof32* strtof64* strtof128 strtol strtold strtoll strtoul strtoull strtoq strtouq strtoimax "
    "strtoumax strfrom* gcvt ecvt_r fcvt_r a64l abs labs llabs imaxabs div ldiv lldiv imaxdiv ffs ffsl ffsll stdc_*",
    /* The C library has these besides the mathematical library, or the sanitizers of zksim's own build have. */
    "copysign* finite* frexp* isinf* isnan* ldexp* modf modff modfl scalbn* signbit* lgamma* remquo* sincos* "
    "signgam",
    /* coroutines, whose contexts and stacks lie in the node's memory */
    "getcontext setcontext makecontext swapcontext",
    /* vectors of texts, names of domains, and other data that the caller holds */
    "argz_count argz_extract argz_next argz_stringify envz_entry envz_get envz_strip dn_* ns_name_* inet6_* "
    "inet_nsap_addr ether_line cmsg_nxthdr cf*speed cfmakeraw gnu_dev_* sched_cpucount alphasort* versionsort* "
    "glob_pattern_p hasmntopt parse_printf_format obstack_*printf strfmon qecvt_r qfcvt_r qgcvt dysize isctype rpmatch "
    "strsep_g "
    "sigandset sigorset sigisemptyset pthread_barrierattr_* pthread_barrier_init pthread_barrier_destroy",
    /* searching and sorting; the last one gets its memory from the plug-in's malloc() */
    "qsort qsort_r bsearch lfind lsearch insque remque _obstack_* obstack_free",
    /* generators whose state the caller keeps */
    "rand_r *48_r erand48 jrand48 nrand48 initstate_r setstate_r random_r srandom_r",
    /* dates, in UTC */
    "difftime gmtime* localtime* timegm timelocal mktime asctime* ctime* strftime wcsftime strptime tzset tzname "
    "timezone daylight",
    /* addresses of the network, as data */
    "htonl htons ntohl ntohs inet_addr inet_aton inet_lnaof inet_makeaddr inet_netof inet_network inet_ntop inet_pton "
    "in6addr_* ether_aton_r ether_ntoa_r fdelt",
    /* fixed texts */
    "errno_location strerror strerror_r strerrordesc_np strerrorname_np strsignal gai_strerror regerror gettext "
    "dgettext dcgettext *ngettext hstrerror sigabbrev_np sigdescr_np libc_current_sigrtm* "
    "localeconv nl_langinfo duplocale freelocale uselocale",
    /* jumps, exceptions, and what compilers and linkers add */
    "setjmp _setjmp sigsetjmp longjmp _longjmp siglongjmp _Unwind_* dl_iterate_phdr _dl_find_object tls_get_addr "
    "stack_chk_fail stack_chk_guard chk_fail cxa_finalize libc_single_threaded",
    /* locks, and sets of signals, which lie in the node's memory */
    "pthread_mutex_init pthread_mutex_destroy pthread_mutexattr_* pthread_cond_init pthread_cond_destroy "
    "pthread_cond_signal pthread_cond_broadcast pthread_condattr_* pthread_rwlock_init pthread_rwlock_destroy "
    "pthread_rwlockattr_* pthread_spin_* pthread_equal mtx_init mtx_destroy cnd_init cnd_destroy cnd_signal "
    "cnd_broadcast thrd_equal sem_init sem_destroy sem_post sem_trywait sem_getvalue sched_yield thrd_yield "
    "sigemptyset "
    "sigfillset sigaddset sigdelset sigismember",
    /* The runtime has its own versions of these.  An object that was linked with that of version 2 imports them. */
    "strtok inet_ntoa regcomp regexec regfree perror dprintf vdprintf write warn warnx pthread_mutex_*lock "
    "pthread_rwlock_*lock pthread_once call_once mtx_*lock",
};

static const struct {
    const char *names, *remedy;
    bool is_never_needed;
} refusals[] = {
    {"arc4random* *rand48 *rand *random initstate setstate strfry getentropy", "use zksim_random()", true},
    {"time times ftime clock clock_get* gettimeofday timespec_get* ntp_* adjtime* getrusage",
     "use zksim_now() or zksim_monotonic()", true},
    {"get*id gethostname getdomainname uname getlogin* cuserid getpw* getifaddrs", "use zksim_self() or zksim_name()",
     true},
    {"environ _environ *getenv putenv setenv unsetenv clearenv get_nprocs* get_*phys_pages getloadavg sysinfo *getcpu "
     "getrlimit* getcwd",
     IMPORTS_USE_SETTING, true},
    {"*sleep *alarm pause *itimer timer_* timerfd_*", "arm a timer: zksim_arm()", false},
    {"*sock* bind accept* send* recv* shutdown get*info gethost* getpeername", "use zksim_send()", false},
    {"*poll* *select sig* *wait*", "return: zksim calls when something happens", false},
    {"pthread_* thrd_* tss_*", "a node has one thread: each function runs to its end", false},
    {"*fork clone exec* posix_spawn* kill raise", "a node has one process", false},
    {"mremap *brk shm* open_wmemstream", "its memory would not belong to the node; use malloc()", false},
    {"*open* *close* *read* *write* *seek* *sync *stat *stat64 statx *dir *dir64 *access* *truncate* *link* remove "
     "*getc *getchar *gets getline getdelim *scanf mk*temp* tmp*",
     "use zksim_append(), zksim_replace() and zksim_read()", false},
};

bool imports_is_listed(const char *list, const char *name)
{
    bool is_found = false;
    for (const char *at = list; *at != '\0' && !is_found; at += *at == ' ') {
        size_t length = strcspn(at, " ");
        if (*at == name[0] || *at == '*') {
            char *pattern = g_strndup(at, length);
            is_found = g_pattern_match_simple(pattern, name);
            g_free(pattern);
        }
        at += length;
    }
    return is_found;
}

bool imports_is_allowed(const char *name)
{
    for (size_t i = 0; i < G_N_ELEMENTS(allowed); i++) {
        if (imports_is_listed(allowed[i], name)) {
            return true;
        }
    }
    return false;
}

const char *imports_outside_state(const char *name)
{
    static const struct {
        const char *names, *state;
    } kept[] = {
        {"argz_* envz_*", "the vectors that it allocates"},
        {"re_*", "its syntax and its compiled expressions"},
        {"argp_*", "the parser's variables"},
        {"lcong48", "the generator's parameters"},
        {"qecvt qfcvt inet_nsap_ntoa", "the text that it returns"},
        {"obstack_alloc_failed_handler obstack_exit_failure h_errno_location", "its value"},
        {"sched_cpualloc sched_cpufree", "the sets that it allocates"},
    };
    for (size_t i = 0; i < G_N_ELEMENTS(kept); i++) {
        if (imports_is_listed(kept[i].names, name)) {
            return kept[i].state;
        }
    }
    return NULL;
}

const char *imports_remedy(const char *name, bool *is_never_needed)
{
    for (size_t i = 0; i < G_N_ELEMENTS(refusals); i++) {
        if (imports_is_listed(refusals[i].names, name)) {
            *is_never_needed = refusals[i].is_never_needed;
            return refusals[i].remedy;
        }
    }
    *is_never_needed = false;
    return "a node reaches nothing but what zksim.h offers";
}
