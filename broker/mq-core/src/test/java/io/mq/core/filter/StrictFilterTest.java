package io.mq.core.filter;

import static io.mq.batch.Records.record;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mq.batch.Record;
import io.mq.batch.Record.Header;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class StrictFilterTest {
    private static final Record TYPED = record(
            "g1",
            "",
            new Header("s", "7"),
            new Header("yes", "true"),
            new Header("i", "7"),
            new Header("max", "2147483647"),
            new Header("f", "1.1"),
            new Header("nan", "NaN"),
            new Header("b", "true"),
            new Header("none", ""),
            new Header("bad", "x"),
            new Header("key", "own"),
            new Header("mq.priority", "8"),
            new Header("JMSMessageID", "ID:a"),
            new Header("JMSTimestamp", "42"),
            new Header("JMSDeliveryMode", "NON_PERSISTENT"),
            new Header("mq.types", "is=long,i=int,max=int,f=float,nan=double,bad=int,none=null,b=boolean"));

    private static boolean matches(String selector, Record record) {
        return Filter.parse("jms:" + selector).matches(record, 5000, 2, () -> "1-0-3");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                " ",
                "s = '7' AND s IN ('7') AND s LIKE '_'",
                "i = 7 AND i = 7.0 AND i / 2 = 3 AND -i < 0",
                "b AND b <> FALSE",
                "f = 1.1f AND f <> 1.1 AND f * 2 = 2.2f",
                "max + max = -2 AND max + 1 > max",
                "i / 0.0 > 1E300",
                "nan <> nan",
                "0xFFFFFFFFFFFFFFFFL = -1",
                "none IS NULL AND bad = 'x'",
                "key = 'own' AND attempt IS NULL AND timestamp IS NULL",
                "JMSXGroupID = 'g1' AND JMSXDeliveryCount = 2",
                "JMSPriority = 8 AND \"mq.priority\" = '8'",
                "JMSMessageID = 'ID:a' AND JMSTimestamp = 42 AND JMSType IS NULL",
                "JMSDeliveryMode = 'NON_PERSISTENT'"
            })
    void isTrue(String selector) {
        assertThat(matches(selector, TYPED)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "s = 7",
                "s <> 7",
                "s BETWEEN 5 AND 9",
                "i = '7'",
                "s = i",
                "yes = TRUE",
                "b = 'true'",
                "nan = nan",
                "nan >= 0"
            })
    void isFalse(String selector) {
        assertThat(matches("NOT (" + selector + ")", TYPED)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"yes", "none = 1", "s + 1 = 8", "i / 0 = 1", "i LIKE '7'", "i NOT IN ('a')"})
    void isUnknown(String selector) {
        assertThat(matches("(%1$s) OR NOT (%1$s)".formatted(selector), TYPED)).isFalse();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "i NOT IN (1, 2)",
                "i != 1",
                "s = \"a\"",
                "a.b = 1",
                "'a' LIKE 'a'",
                "1 IS NULL",
                "s > 'a'",
                "TRUE = 0",
                "ESCAPE = 0",
                "JMSExpiration > 0",
                "i + 1"
            })
    void isRefused(String selector) {
        assertThatThrownBy(() -> Filter.parseSelector("jms:" + selector))
                .hasMessageStartingWith("selector is invalid at character");
    }

    @Test
    void foreignMessageHasDefaultFieldsAndConvertibleHeaders() {
        Record foreign = record("k", "", new Header("n", "7"));

        assertThat(matches("n = 7 AND n = '7' AND JMSPriority = 4 AND JMSDeliveryMode = 'PERSISTENT'", foreign))
                .isTrue();
        assertThat(matches("JMSMessageID = 'ID:1-0-3' AND JMSTimestamp = 5000", foreign))
                .isTrue();
    }

    @Test
    void correlationIdIsRecognizedOnlyAsTheWholeFilter() {
        assertThat(Filter.parse("jms:(JMSCorrelationID = 'a b')").correlationIds())
                .contains("a b");
        assertThat(Filter.parse("jms:JMSCorrelationID = 'a' OR x = 'b'").correlationIds())
                .isEmpty();
        assertThat(Filter.parse("jms:JMSCorrelationID = 'a''b'").correlationIds())
                .containsExactly("a'b");
    }
}
