package io.mq.core.access;

import java.util.Locale;

/** An operation on a {@link Resource} that a rule can allow or deny. */
public enum Operation {
    PUBLISH,
    CONSUME,
    DESCRIBE,
    CREATE,
    ALTER,
    DELETE,
    SEEK,
    ADMINISTER;

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
