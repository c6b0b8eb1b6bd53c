package io.mq.client.internal.support;

import java.util.Optional;

/** Converts optional fields of protobuf responses to {@link Optional} values. */
public final class Fields {

    private Fields() {}

    public static <T> Optional<T> optional(boolean isSet, T value) {
        return isSet ? Optional.of(value) : Optional.empty();
    }

    public static Optional<String> unlessEmpty(String text) {
        return optional(!text.isEmpty(), text);
    }

    /**
     * Returns the constant with the same name as the protobuf value, or empty if the value is unset or unknown to this
     * client.
     */
    public static <E extends Enum<E>> Optional<E> named(E[] constants, Enum<?> proto) {
        for (E constant : constants) {
            if (constant.name().equals(proto.name())) {
                return Optional.of(constant);
            }
        }
        return Optional.empty();
    }
}
