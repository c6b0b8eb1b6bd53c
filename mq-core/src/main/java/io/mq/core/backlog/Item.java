package io.mq.core.backlog;

import io.mq.core.command.LeaseCommand.Lease;
import io.mq.core.message.Place;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * A message that its queue is not done with, as it was when somebody looked.
 *
 * @param attempts those that have failed
 * @param time until when it is leased or delayed; since when it is parked or dead
 * @param lease under which it is leased, or was until that expired
 * @param behind the offset that it is blocked by
 * @param content where its record is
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
        Notes notes) {}
