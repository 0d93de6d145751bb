# How wrong each wall clock is.  ZKSIM_SERIES has, for each node with a wrong clock, a line with its name and lines of: seconds, error in ms; two blank
# lines between nodes.
load system("printf %s \"$ZKSIM_COMMON\"")
series = system("printf %s \"$ZKSIM_SERIES\"")
stats series using 1:2 nooutput
unset object
set title heading . "\nerrors of the clocks" noenhanced
set ylabel "ahead (ms)"
set key autotitle columnhead noenhanced
plot 0 with lines lc rgb "#888888" notitle, \
     for [i = 0 : STATS_blocks - 1] series index i using 1:2 with linespoints pt 7 ps 0.5 lw 2
