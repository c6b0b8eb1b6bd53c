package io.mq.core.queue;

import io.mq.batch.Record;
import java.util.Optional;

/** @param original of an edited message, while the topic or its dead letters keep it */
public record ListedMessage(QueuedRecord message, Explanation explanation, Optional<Record> original) {}
