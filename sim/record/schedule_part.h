/* schedule_part.h -- The values of OBSERVE_SCHEDULE_PART, in a replay.  Histories store them. */
#ifndef SIM_RECORD_SCHEDULE_PART_H
#define SIM_RECORD_SCHEDULE_PART_H

enum schedule_part {
    SCHEDULE_LOOP_BEGINS = 1,
    SCHEDULE_LOOP_REPEATS = 2,
    SCHEDULE_TIME_PASSES = 3, /* the moves are over, and the clocks run */
};

#endif
