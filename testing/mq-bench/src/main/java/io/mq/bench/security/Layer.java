package io.mq.bench.security;

import io.mq.bench.server.ServerMixin;
import io.mq.bench.server.ServerMixin.Target;
import java.io.IOException;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.Locale;
import java.util.Map;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/**
 * A security feature whose cost is measured. Each constant has two server configurations: one without the feature and
 * one with it.
 */
@SuppressWarnings("ImmutableEnumChecker") // The Start records are immutable.
enum Layer {
    TLS(new Start(false, Map.of()), new Start(true, Map.of(Layer.SIGN_IN_KEY, "off"))),
    SIGN_IN(new Start(true, Map.of(Layer.SIGN_IN_KEY, "off")), new Start(true, Map.of())),
    ENCRYPTION(new Start(false, Map.of()), new Start(false, Map.of("mq.encryption.master-key", randomKey())));

    private static final String SIGN_IN_KEY = "mq.access.sign-in";

    private final Start without;
    private final Start with;

    /** @param isSecured whether the data directory is prepared with {@code mq secure} */
    private record Start(boolean isSecured, Map<String, String> settings) {}

    Layer(Start without, Start with) {
        this.without = without;
        this.with = with;
    }

    private static String randomKey() {
        byte[] key = new byte[32];
        new SecureRandom().nextBytes(key);
        return HexFormat.of().formatHex(key);
    }

    /** Returns the name used in options and results. */
    String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    Target startWithout() throws IOException {
        return ServerMixin.start(without.isSecured(), without.settings());
    }

    Target startWith() throws IOException {
        return ServerMixin.start(with.isSecured(), with.settings());
    }

    static final class Converter implements ITypeConverter<Layer> {

        @Override
        public Layer convert(String label) {
            for (Layer layer : values()) {
                if (layer.label().equals(label)) {
                    return layer;
                }
            }
            throw new TypeConversionException("unknown layer '%s'".formatted(label));
        }
    }
}
