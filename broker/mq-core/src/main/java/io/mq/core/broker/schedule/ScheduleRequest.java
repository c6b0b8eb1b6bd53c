package io.mq.core.broker.schedule;

import io.mq.batch.Record;
import io.mq.core.message.schedule.MissedPolicy;
import io.mq.core.message.schedule.Timing;

/** A request to declare a schedule. The order of headers with different names is not kept. */
public record ScheduleRequest(String topic, String name, Timing timing, MissedPolicy missed, Record message) {}
