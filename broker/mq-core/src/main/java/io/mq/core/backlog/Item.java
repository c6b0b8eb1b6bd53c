package io.mq.core.backlog;

import io.mq.core.command.LeaseCommand.Lease;
import io.mq.core.message.Place;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * An immutable snapshot of an unsettled or dead message in a queue.
 *
 * @param attempts the number of failed delivery attempts
 * @param time the end of the lease or delay, or the time when the message was parked or became dead
 * @param lease the current lease. An expired lease stays here, so that a late ack can still be accepted.
 * @param behind the offset of the message that blocks this message
 * @param content the location of the message's record
 */
public record Item(
        long offset,
        Status status,
        int attempts,
        long appendedAt,
        long time,
        Optional<Lease> lease,
        OptionalLong behind,
        Place content,
        MessageAttributes attributes) {}
