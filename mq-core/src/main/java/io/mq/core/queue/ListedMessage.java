package io.mq.core.queue;

import java.util.Optional;
import io.mq.batch.Record;

/** @param original of an edited message, while the topic or its dead letters keep it */
public record ListedMessage(QueuedRecord message, Explanation explanation, Optional<Record> original) {}
