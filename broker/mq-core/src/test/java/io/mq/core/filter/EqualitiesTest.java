package io.mq.core.filter;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mq.batch.Record;
import io.mq.batch.Record.Header;
import io.mq.batch.Records;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class EqualitiesTest {

    private static final Record MESSAGE =
            Records.record("2", "", new Header("a", "1"), new Header("n", "1"), new Header("mq.types", "n=int"));

    private static boolean matches(String selector) {
        return Filter.parseSelector(selector).matches(MESSAGE, 0, 1, () -> "1-0-0");
    }

    private static String repeat(String format, String separator, int count) {
        return IntStream.range(0, count).mapToObj(format::formatted).collect(Collectors.joining(separator));
    }

    /** A comparison with the literal on the left is never merged into a set. */
    @Test
    void setGivesTheSameResultAsSeparateComparisons() {
        Random random = new Random(1);
        for (int i = 0; i < 2000; i++) {
            String selector = (i % 2 == 0 ? "jms:" : "") + condition(random, 3);
            assertThat(matches(selector))
                    .as(selector)
                    .isEqualTo(matches(selector.replaceAll("(\\w+) = ('\\d')", "$2 = $1")));
        }
    }

    private static String condition(Random random, int depth) {
        String[] names = {"a", "n", "missing", "JMSXGroupID"};
        String[] forms = {"%s OR %s", "(%s OR %s)", "%s AND %s", "NOT (%s OR %s)"};
        return depth == 0
                ? "%s = '%d'".formatted(names[random.nextInt(names.length)], random.nextInt(4))
                : forms[random.nextInt(forms.length)].formatted(
                        condition(random, depth - 1), condition(random, random.nextInt(depth)));
    }

    @Test
    void quotedNameIsNotMergedWithTheReservedName() {
        assertThat(matches("\"key\" = '1' OR key = '2'")).isTrue();
    }

    @Test
    void longChainsAndListsCostAsMuchAsOneComparison() {
        Filter chain = Filter.parseSelector("jms:" + repeat("JMSCorrelationID='%038d'", " OR ", 4000));
        Filter list = Filter.parseSelector("a IN (" + repeat("'%d'", ", ", 4000) + ")");

        assertThat(chain.correlationIds()).hasSize(4000);
        assertThat(chain.cost()).isLessThan(100);
        assertThat(list.cost()).isLessThan(100);
    }

    @Test
    void otherConditionsAndStoredFiltersStayLimited() {
        assertThatThrownBy(() -> matches(repeat("a%d = 'x'", " OR ", 1000))).hasMessageContaining("at most 4096");
        assertThatThrownBy(() -> matches(repeat("a = '%d'", " OR ", 30_000))).hasMessageContaining("at most 262144");
        assertThatThrownBy(() -> Filter.parse(repeat("a = '%d'", " OR ", 1000))).hasMessageContaining("at most 4096");
    }
}
