package io.mq.core.filter;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mq.batch.Record;
import io.mq.batch.Record.Header;
import io.mq.batch.Records;
import io.mq.core.error.BrokerException;
import io.mq.core.error.Reason;
import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class FilterTest {

    private static final Record ORDER = Records.record(
            "k-1",
            "",
            new Header("region", "us"),
            new Header("region", "eu"),
            new Header("amount", "100.50"),
            new Header("count", "007"),
            new Header("id", "9007199254740993"),
            new Header("urgent", "True"),
            new Header("content-type", "text/plain"),
            new Header("mq.dead.cause", "it's 5%"),
            new Header("key", "header"));

    private static boolean matches(String filter) {
        return Filter.parse(filter).matches(ORDER, 5000, 2, () -> "1-0-0");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "region = 'eu' and region <> 'EU' AnD region != 'us'",
                "amount > 100 AND amount <= 100.5 AND amount > count",
                "count = 7 AND count = 7.0 AND count = '007' AND count <> '7'",
                "id = 9007199254740993 AND id > 9007199254740992",
                "count + 1 = 8 AND -count = -7 AND count / 2 = 3 AND count / 2. = 3.5",
                "2 + 3 * 4 = 14 AND (2 + 3) * 4 = 20 AND 9 - 3 - 2 = 4 AND 8 / 4 * 2 = 4",
                "0x1F = 31 AND 010 = 8 AND 0b11 = 3L AND 1_000 = 1E3 AND .5f = 5e-1d AND -0.0 = 0",
                "id * id > id AND -9223372036854775808 / -1 > 0",
                "count BETWEEN 7 AND 7 AND count NOT BETWEEN 8 AND 9",
                "region IN ('us', 'eu') AND region NOT IN ('e') AND count IN (-1, 7)",
                "urgent AND urgent = TRUE AND urgent <> false",
                "\"content-type\" LIKE 'text/%' AND region NOT LIKE '_'",
                "mq.dead.cause LIKE 'it''s _!%' ESCAPE '!' AND region NOT LIKE 'e\\_' ESCAPE '\\'",
                "key = 'k-1' AND JMSXGroupID = key AND \"key\" = 'header'",
                "attempt = 2 AND JMSXDeliveryCount = 2 AND timestamp = 5000 AND JMSTimestamp = 5000",
                "JMSPriority = 4 AND JMSDeliveryMode = 'PERSISTENT' AND JMSType IS NULL",
                "Region IS NULL AND region IS NOT NULL",
                "TRUE OR FALSE AND FALSE",
                "NOT count = 8",
                "none = 1 OR TRUE"
            })
    void evaluatesToTrue(String filter) {
        assertThat(matches(filter)).isTrue();
        assertThat(matches("NOT (" + filter + ")")).isFalse();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "none = 1 AND FALSE",
                "region > 1",
                "region <> 1",
                "region <> TRUE",
                "region IN (1)",
                "region NOT BETWEEN 1 AND 2",
                "NOT FALSE AND FALSE"
            })
    void evaluatesToFalse(String filter) {
        assertThat(matches(filter)).isFalse();
        assertThat(matches("NOT (" + filter + ")")).isTrue();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "none",
                "none <> 'a'",
                "none = none",
                "none + 1 > 0",
                "none NOT IN ('a')",
                "none IN (1)",
                "none LIKE '%'",
                "none BETWEEN 1 AND 2",
                "none AND TRUE",
                "none OR FALSE",
                "count / 0 = 1",
                "region * 2 = 1"
            })
    void evaluatesToUnknown(String filter) {
        assertThat(matches(filter)).isFalse();
        assertThat(matches("NOT (" + filter + ")")).isFalse();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "a = | 4 | its end",
                "a == 1 | 4 | expected a name",
                "a = 'b | 5 | closing '",
                "a && b | 3 | AND",
                "(a | 3 | expected )",
                "a b | 3 | or the end",
                "a = NULL | 5 | IS NULL",
                "a > 'b' | 5 | expected a number",
                "1 + 1 | 1 | expected a condition",
                "content-type = 'a' | 16 | double quotes",
                "trace-id IS NULL | 1 | double quotes",
                "a IN () | 7 | list",
                "a NOT 1 | 7 | BETWEEN",
                "a LIKE 'b!' ESCAPE '!' | 8 | escape",
                "a LIKE 'b' ESCAPE '' | 19 | one character",
                "a = 9223372036854775808 | 5 | 64-bit"
            })
    void errorsAreReportedWithTheirPosition(String filter, String position, String words) {
        assertThatThrownBy(() -> Filter.parse(filter))
                .hasMessageContaining(words)
                .isInstanceOfSatisfying(BrokerException.class, e -> {
                    assertThat(e.reason()).isEqualTo(Reason.INVALID_FIELD);
                    assertThat(e.metadata()).containsEntry("field", "filter").containsEntry("position", position);
                });
    }

    @Test
    void filtersAreComparedByTextAndBlankFilterMatchesAll() {
        assertThat(Filter.parse("a")).isEqualTo(Filter.parse("a")).isNotEqualTo(Filter.ALL);
        assertThat(Filter.parse(" \n").isAll()).isTrue();
        assertThat(matches("")).isTrue();
    }

    @Test
    void lengthAndNestingAreLimitedButLongOperatorChainsAreAllowed() {
        assertThatThrownBy(() -> matches("a".repeat(4097))).hasMessageContaining("at most 4096");
        for (String nesting : new String[] {"(", "NOT ", "-"}) {
            assertThatThrownBy(() -> matches(nesting.repeat(1000) + "a")).hasMessageContaining("32 deep");
        }
        assertThat(matches("1+".repeat(2000) + "0 = 2000")).isTrue();
    }

    @Test
    void manyWildcardsCauseNoCatastrophicBacktracking() {
        LikePattern pattern = new LikePattern("%a".repeat(120) + "b", LikePattern.NO_ESCAPE);
        assertThat(pattern.matches("a".repeat(65_000))).isFalse();
        assertThat(pattern.matches("a".repeat(119) + "b")).isFalse();
        assertThat(pattern.matches("a".repeat(120) + "b")).isTrue();
    }

    @Test
    void likeAgreesWithRegularExpressions() {
        Random random = new Random(1);
        for (int i = 0; i < 10_000; i++) {
            String pattern = any(random, "", "a", "😀", "%", "_");
            String text = any(random, "", "a", "😀", "\n");
            assertThat(new LikePattern(pattern, LikePattern.NO_ESCAPE).matches(text))
                    .as("%s LIKE %s", text, pattern)
                    .isEqualTo(text.matches("(?s)" + pattern.replace("%", ".*").replace('_', '.')));
        }
    }

    @Test
    void randomInputIsRejectedOrEvaluatesConsistently() {
        Random random = new Random(2);
        String[] words =
                "count region none key 0 1.5 0x 'a' ' \" ( ) , = < - / NOT AND OR IN IS NULL LIKE TRUE".split(" ");
        int accepted = 0;
        for (int i = 0; i < 20_000; i++) {
            String text = any(random, " ", words);
            try {
                assertThat(matches("(" + text + ")") && matches("NOT ((" + text + "))"))
                        .as(text)
                        .isFalse();
                accepted++;
            } catch (BrokerException e) {
                assertThat(e.metadata()).as(text).containsKey("position");
            }
        }
        assertThat(accepted).isGreaterThan(500);
    }

    private static String any(Random random, String between, String... words) {
        return random.ints(random.nextInt(7), 0, words.length)
                .mapToObj(i -> words[i])
                .collect(Collectors.joining(between));
    }
}
