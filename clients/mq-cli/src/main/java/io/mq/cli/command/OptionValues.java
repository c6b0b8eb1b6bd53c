package io.mq.cli.command;

import io.mq.cli.message.Encoding;
import io.mq.cli.message.PartitionAndOffset;
import io.mq.cli.message.Position;
import io.mq.cli.shell.ExitException;
import io.mq.cli.shell.Shell;
import io.mq.cli.shell.Units;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import picocli.CommandLine;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Converters for option types. Their error messages describe the invalid value instead of a Java type. */
public final class OptionValues {

    private OptionValues() {}

    record Size(long bytes) {

        static Long orNull(Size size) {
            return size == null ? null : size.bytes;
        }
    }

    /** Also accepts the word that the CLI prints for no limit. */
    static final class SizeOrUnlimited implements ITypeConverter<Size> {

        @Override
        public Size convert(String text) throws Exception {
            return new Size(
                    text.equals("unlimited") ? 0 : converter(Units::parseSize).convert(text));
        }
    }

    /** Reads a rate per second, which is 0 for "none". */
    static final class RateOrNone implements ITypeConverter<Double> {
        @Override
        public Double convert(String text) throws Exception {
            return converter(Units::parseRate).convert(text);
        }
    }

    /** Reads a count, which is 0 for "none". */
    static final class CountOrNone implements ITypeConverter<Integer> {
        @Override
        public Integer convert(String text) throws Exception {
            return converter(count -> count.equals("none") ? 0 : (int) parseNonNegative(count, Integer.MAX_VALUE))
                    .convert(text);
        }
    }

    /** A time whose relative form, such as 2h, lies in the future. */
    record DueTime(Instant time) {}

    record Header(String name, String value) {

        /** Parses kcat's {@code name=value} or curl's {@code name: value}. */
        static Header parse(String text) {
            String[] parts = text.split("=|: ?", 2);
            if (parts.length < 2 || parts[0].isEmpty()) {
                throw new IllegalArgumentException("'%s' is not NAME=VALUE".formatted(text));
            }
            return new Header(parts[0], parts[1]);
        }

        /** @param headers the parsed headers, or null if none were given */
        static Map<String, String> byName(List<Header> headers) {
            Map<String, String> values = new LinkedHashMap<>();
            for (Header header : headers == null ? List.<Header>of() : headers) {
                if (values.put(header.name, header.value) != null) {
                    throw ExitException.usageError("the header '%s' is given twice".formatted(header.name));
                }
            }
            return values;
        }
    }

    /** Reads a count, or -1 for no limit. */
    public static final class CountOrUnlimited implements ITypeConverter<Integer> {
        @Override
        public Integer convert(String text) throws Exception {
            return converter(count -> count.equals("-1") ? -1 : (int) parseNonNegative(count, Integer.MAX_VALUE))
                    .convert(text);
        }
    }

    /**
     * Registers the converters. Call this after adding all subcommands, because picocli does not apply converters to
     * subcommands that are added later.
     */
    public static void register(CommandLine commands, Shell shell) {
        commands.registerConverter(
                        Path.class, converter(text -> shell.directory().resolve(text)))
                .registerConverter(Integer.class, converter(text -> (int) parseNonNegative(text, Integer.MAX_VALUE)))
                .registerConverter(Long.class, converter(text -> parseNonNegative(text, Long.MAX_VALUE)))
                .registerConverter(Size.class, converter(text -> new Size(Units.parseSize(text))))
                .registerConverter(Duration.class, converter(Units::parseDuration))
                .registerConverter(Instant.class, converter(Units::parseTime))
                .registerConverter(DueTime.class, converter(text -> new DueTime(Units.parseDueTime(text))))
                .registerConverter(Header.class, converter(Header::parse))
                .registerConverter(Encoding.class, converter(Encoding::named))
                .registerConverter(PartitionAndOffset.class, converter(PartitionAndOffset::parse))
                .registerConverter(Position.class, converter(Position::parse));
    }

    private static long parseNonNegative(String text, long max) {
        if (!text.matches("\\d{1,18}") || Long.parseLong(text) > max) {
            throw new IllegalArgumentException("'%s' is not a non-negative integer, or is too large".formatted(text));
        }
        return Long.parseLong(text);
    }

    private static <T> ITypeConverter<T> converter(Function<String, T> parser) {
        return text -> {
            try {
                return parser.apply(text);
            } catch (IllegalArgumentException e) {
                throw new TypeConversionException(e.getMessage());
            }
        };
    }

    /** Fails with a usage error unless the condition holds. Used to validate option values and combinations. */
    static void require(boolean condition, String otherwise) {
        if (!condition) {
            throw ExitException.usageError(otherwise);
        }
    }
}
