package io.mq.core.session.quota;

import io.mq.core.access.QuotaLimit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;

/** The traffic and the number of open connections of one user on this node. */
public record Account(String user, Usage published, Usage consumed, AtomicInteger connections) {

    Account(String user, LongSupplier nanoClock) {
        this(
                user,
                new Usage(QuotaLimit.PUBLISH_MESSAGES, QuotaLimit.PUBLISH_BYTES, nanoClock),
                new Usage(QuotaLimit.CONSUME_MESSAGES, QuotaLimit.CONSUME_BYTES, nanoClock),
                new AtomicInteger());
    }
}
