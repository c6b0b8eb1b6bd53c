package io.mq.client;

import java.util.Optional;

/** Reads fields of the server's answers that may be absent. */
final class Fields {

    private Fields() {}

    static <T> Optional<T> optional(boolean isSet, T value) {
        return isSet ? Optional.of(value) : Optional.empty();
    }

    static Optional<String> unlessEmpty(String text) {
        return optional(!text.isEmpty(), text);
    }

    /** The constant of the same name; empty where the field is unset, or has a value of a later version. */
    static <E extends Enum<E>> Optional<E> named(E[] constants, Enum<?> proto) {
        for (E constant : constants) {
            if (constant.name().equals(proto.name())) {
                return Optional.of(constant);
            }
        }
        return Optional.empty();
    }
}
