package io.mq.core.queue.maintenance;

import java.util.Optional;

/**
 * How to run a purge.
 *
 * @param isDryRun whether to return the result without changing anything
 * @param plan the {@linkplain Purged#plan plan} of a dry run; the purge keeps all messages that it did not cover
 */
public record PurgeOptions(boolean isDryRun, Optional<String> plan) {}
