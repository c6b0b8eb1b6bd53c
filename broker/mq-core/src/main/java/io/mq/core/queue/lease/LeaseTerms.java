package io.mq.core.queue.lease;

import java.time.Duration;
import java.util.Optional;

/**
 * What a consumer is told about the leases that it receives.
 *
 * @param maxAttempts the group's setting, with -1 for no limit
 */
public record LeaseTerms(Duration duration, Optional<Duration> timeLimit, int maxAttempts) {}
