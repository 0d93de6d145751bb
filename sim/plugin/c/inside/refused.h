/* refused.h -- Functions that would make a run depend on more than its seed, and what a plug-in uses instead.
 *
 * These are the common ones, for which the compiler can show the line.  ../imports.h refuses all the others.
 *
 * It is included twice, with two meanings of REFUSED.  guard.h makes a call in the user's file fail to compile, and
 * inside.c makes a call in a library end the node.  REFUSED_HERE applies only to the first, because inside.c has a
 * harmless replacement.  REFUSED_THERE applies only to the second, because the header of these functions declares
 * many names, such as send(), that users like to give their own.
 */
REFUSED(clock, "use zksim_monotonic()")
REFUSED(timespec_get, "use zksim_now()")
REFUSED(sleep, "arm a timer: zksim_arm()")
REFUSED(usleep, "arm a timer: zksim_arm()")
REFUSED(nanosleep, "arm a timer: zksim_arm()")
REFUSED(clock_nanosleep, "arm a timer: zksim_arm()")
REFUSED(alarm, "arm a timer: zksim_arm()")
REFUSED(rand, "use zksim_random()")
REFUSED(srand, "the seed of the run decides: use zksim_random()")
REFUSED(lrand48, "use zksim_random()")
REFUSED_HERE(getrandom, "use zksim_random()")
REFUSED(getentropy, "use zksim_random()")
REFUSED(pthread_create, "a node has one thread: each function runs to its end")
REFUSED(fork, "a node has one process")
REFUSED(system, "a node has one process")
REFUSED(popen, "a node has one process")
REFUSED_THERE(listen, "messages come to the protocol's function `message`")
REFUSED(select, "return: zksim calls when something happens")
REFUSED(fopen, "use zksim_append(), zksim_replace() and zksim_read()")
REFUSED(fopen64, "use zksim_append(), zksim_replace() and zksim_read()")
REFUSED(creat, "use zksim_append(), zksim_replace() and zksim_read()")
REFUSED(unlink, "use zksim_replace() with nothing in it")
REFUSED(rename, "use zksim_replace(), which is atomic")
REFUSED_HERE(getenv, "it differs from machine to machine")
REFUSED_HERE(syscall, "a node reaches nothing but what zksim.h offers")
REFUSED(signal, "return: zksim calls when something happens")

/* The runtime for Apache's C client leaves these to zksim, which simulates them (../c_client.h). */
#ifndef INSIDE_C_CLIENT
REFUSED(time, "use zksim_now()")
REFUSED(gettimeofday, "use zksim_now()")
REFUSED(clock_gettime, "use zksim_now() or zksim_monotonic()")
REFUSED(random, "use zksim_random()")
REFUSED(srandom, "the seed of the run decides: use zksim_random()")
REFUSED(drand48, "use zksim_random()")
REFUSED(socket, "use zksim_send()")
REFUSED_THERE(connect, "use zksim_send()")
REFUSED(poll, "return: zksim calls when something happens")
REFUSED(open, "use zksim_append(), zksim_replace() and zksim_read()")
REFUSED(open64, "use zksim_append(), zksim_replace() and zksim_read()")
REFUSED(getpid, "use zksim_self()")
#endif
