package io.mq.core.broker;

import java.util.List;

/**
 * The result of a broker health check.
 *
 * @param isLive false if only a restart can fix the broker
 * @param isReady whether the broker accepts and delivers messages
 * @param problems descriptions of current problems, for the operator; a ready broker can also have problems
 */
public record BrokerHealth(boolean isLive, boolean isReady, List<String> problems) {}
