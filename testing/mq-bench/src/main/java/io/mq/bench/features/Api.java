package io.mq.bench.features;

import java.util.Locale;

/** An API of the server. Each has a {@link Driver}. */
enum Api {
    GRPC,
    REST,
    KAFKA,
    JMS;

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
