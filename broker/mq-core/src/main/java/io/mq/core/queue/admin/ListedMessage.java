package io.mq.core.queue.admin;

import io.mq.batch.Record;
import io.mq.core.queue.context.QueuedRecord;
import java.util.Optional;

/**
 * A message in a listing, with the explanation of its state.
 *
 * @param original the content before any edits, if the message was edited and that content is still stored
 */
public record ListedMessage(QueuedRecord message, Explanation explanation, Optional<Record> original) {}
