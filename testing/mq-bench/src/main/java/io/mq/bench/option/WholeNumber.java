package io.mq.bench.option;

import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** A picocli converter for integer options that have a minimum value. */
public abstract class WholeNumber implements ITypeConverter<Integer> {

    private final int min;

    private WholeNumber(int min) {
        this.min = min;
    }

    /** Accepts 0 or more. */
    public static final class FromZero extends WholeNumber {
        public FromZero() {
            super(0);
        }
    }

    /** Accepts 1 or more. */
    public static final class FromOne extends WholeNumber {
        public FromOne() {
            super(1);
        }
    }

    /** Accepts 8 or more, for the size of a payload that must hold a timestamp. */
    public static final class FromEight extends WholeNumber {
        public FromEight() {
            super(Long.BYTES);
        }
    }

    @Override
    public final Integer convert(String value) {
        try {
            int number = Integer.parseInt(value);
            if (number >= min) {
                return number;
            }
        } catch (NumberFormatException e) {
            // Not a number. Fall through to the exception below.
        }
        throw new TypeConversionException("'%s' is not an integer of at least %d".formatted(value, min));
    }
}
