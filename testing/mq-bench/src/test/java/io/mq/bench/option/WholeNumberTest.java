package io.mq.bench.option;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine.TypeConversionException;

class WholeNumberTest {

    @Test
    void acceptsTheMinimumValue() {
        assertThat(new WholeNumber.FromZero().convert("0")).isZero();
        assertThat(new WholeNumber.FromOne().convert("1")).isOne();
        assertThat(new WholeNumber.FromEight().convert("8")).isEqualTo(8);
    }

    @ParameterizedTest
    @ValueSource(strings = {"0", "-5", "many", "1.5", "", "9999999999"})
    void invalidValueIsRejectedWithTheMinimumInTheMessage(String value) {
        assertThatExceptionOfType(TypeConversionException.class)
                .isThrownBy(() -> new WholeNumber.FromOne().convert(value))
                .withMessage("'%s' is not an integer of at least 1", value);
    }
}
