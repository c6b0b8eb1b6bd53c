package io.mq.core.broker.group;

import java.time.Duration;

/**
 * An idle group for which a topic keeps messages.
 *
 * @param absence for how long at least the group has been idle
 * @param messages the group's lag in the topic
 */
public record AbsentGroup(String group, String topic, Duration absence, long messages) {}
