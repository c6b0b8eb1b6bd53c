package io.mq.core.broker.schedule;

/**
 * What this node does for schedules. The first three numbers are 0 unless it leads the catalog shard.
 *
 * @param misses how often a schedule has left out one or more occurrences
 * @param latenessMillis the time from being due to being stored, summed over the published occurrences
 */
public record ScheduleStatistics(
        int active, int paused, int failing, long published, long misses, long latenessMillis) {}
