package io.mq.core.session;

import io.mq.core.access.Bound;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;

/** The traffic and the number of open connections of one user on this node. */
public record Account(String user, Usage published, Usage consumed, AtomicInteger connections) {

    Account(String user, LongSupplier nanoClock) {
        this(
                user,
                new Usage(Bound.PUBLISH_MESSAGES, Bound.PUBLISH_BYTES, nanoClock),
                new Usage(Bound.CONSUME_MESSAGES, Bound.CONSUME_BYTES, nanoClock),
                new AtomicInteger());
    }
}
