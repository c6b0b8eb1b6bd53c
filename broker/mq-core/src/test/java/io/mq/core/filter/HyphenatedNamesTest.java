package io.mq.core.filter;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HyphenatedNamesTest {

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            retry-count > 3                  | write "retry-count" in double quotes
            a = 'it''s' AND 1 = x-b3-sampled | "x-b3-sampled"
            not-before > 3                   | "not-before"
            app.größe-2 > 3                  | "app.größe-2"
            jms:retry-count > 3              | allows no hyphen
            "retry-count" > 3                |
            price - discount > 3             |
            id = 'a-b''c-d'                  |
            n > 1e-3 OR n < 1.E-3 OR n = 5-m |
            n BETWEEN-5 and-1                |
            """)
    void onlyAHyphenInsideAnUnquotedNameWarns(String filter, String advice) {
        assertThat(HyphenatedNames.warning(Filter.parse(filter).text()).stream())
                .hasSize(advice == null ? 0 : 1)
                .allMatch(warning -> warning.contains(advice));
    }

    @ParameterizedTest
    @CsvSource({"order-id, $.\"order-id\"", "$.order-id, $.\"order-id\"", "items[0].net-price, items[0].\"net-price\""})
    void searchIsShownAValidPath(String name, String path) {
        assertThat(HyphenatedNames.warningForSearch(name + " > 3").orElseThrow())
                .contains(" " + path + " for a JSON field");
        assertThat(Filter.parseForSearch(path + " > 3").searchNames().fields()).hasSize(1);
    }

    @Test
    void longNameIsShortened() {
        assertThat(HyphenatedNames.warningForSearch("a-".repeat(100_000) + "a").orElseThrow())
                .hasSizeLessThan(500);
    }
}
