package io.mq.core.filter;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mq.batch.Record;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SearchFilterTest {
    private static final String ORDER = """
            {"amount": 189, "region": "us", "key": "inner", "id": 9007199254740993, "paid": true, "coupon": null,
             "skipped": [{"amount": "]}\\\\"}], "order-id": "7", "a.b": 1, "twice": 1, "twice": 2, "none": [],
             "customer": {"n\\u0061me": "Zoë \\"Z\\"\\n"}, "grid": [[1, 2], [3]], "big": 18446744073709551615,
             "items": [{"sku": "a", "price": 5}, {"sku": "b", "price": 1.5e2}]}""";

    private static boolean matches(Filter filter, String payload) {
        Record record = new Record(Optional.empty(), UTF_8.encode(payload), List.of(new Record.Header("region", "eu")));
        return filter.matches(record, 0, 1, () -> "");
    }

    private static boolean finds(String filter, String payload) {
        return matches(Filter.parseForSearch(filter), payload);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "amount > 100 AND paid",
                "region = 'eu' AND $.region = 'us'",
                "key IS NULL AND $.key = 'inner'",
                "id = 9007199254740993 AND id <> 9007199254740992 AND big = '18446744073709551615'",
                "coupon IS NULL AND other IS NULL AND customer IS NOT NULL AND none[*] IS NULL",
                "$.\"order-id\" = 7 AND $.\"a.b\" = 1 AND twice = 2",
                "customer.name = 'Zoë \"Z\"\n'",
                "items[0].sku = 'a' AND items[*].sku = 'a' AND items[*].sku IN ('b') AND items[2] IS NULL",
                "100 < items[*].price AND items[*].price * (1 + 1) = 10 AND grid[*][*] = 3",
                "NOT items[*].price BETWEEN 6 AND 149"
            })
    void searchReadsFieldsOfThePayload(String filter) {
        assertThat(finds(filter, ORDER)).isTrue();
        assertThat(finds("NOT (" + filter + ")", ORDER)).isFalse();
    }

    @ParameterizedTest
    @ValueSource(strings = {"customer = 'x'", "items > 1", "items IN (1)", "sku = 'a'", "other[*] = 1"})
    void comparisonWithAContainerOrAMissingFieldIsUnknown(String filter) {
        assertThat(finds(filter + " OR NOT " + filter, ORDER)).isFalse();
    }

    @Test
    void groupFiltersQuotedNamesAndTheStrictDialectReadOnlyHeaders() {
        assertThat(matches(Filter.parse("amount IS NULL AND $.amount IS NULL"), ORDER))
                .isTrue();
        assertThat(finds("\"amount\" IS NULL", ORDER)).isTrue();
        assertThat(finds("jms:amount IS NULL", ORDER)).isTrue();
        assertThatThrownBy(() -> Filter.parse("items[0] = 1")).hasMessageContaining("character 6");
    }

    @ParameterizedTest
    @ValueSource(strings = {"a[*] = b[*]", "a[*] = (\"b\")", "a[*]", "a[-1] = 1", "a['b'] = 1"})
    void invalidPathIsRefusedWithAnExample(String filter) {
        assertThatThrownBy(() -> Filter.parseForSearch(filter)).hasMessageContaining("items[*]");
    }

    @Test
    void onlyACompleteObjectOrArrayHasFields() {
        assertThat(finds("$[1].a = 1", "\uFEFF [0, {\"a\": 1}]\r\n")).isTrue();
        assertThat(finds("amount > 100", ORDER + "x")).isFalse();
        for (int length = 0; length < ORDER.length(); length++) {
            assertThat(finds("amount > 100", ORDER.substring(0, length))).isFalse();
        }
    }

    @Test
    void fieldIsFoundBehindHugeAndDeepValues() {
        int size = 2 * PayloadReader.VALUE_BYTES_MAX;
        String payload = "{\"deep\": %s, \"long\": \"%s\", \"amount\": 189, \"many\": [%s2]}"
                .formatted("[".repeat(size) + "]".repeat(size), "x".repeat(size), "1,".repeat(size / 2));

        assertThat(finds("amount = 189 AND long IS NOT NULL AND many[*] = 1", payload))
                .isTrue();
        assertThat(finds("deep" + "[0]".repeat(1300) + " IS NULL", payload)).isTrue();
        assertThat(finds("long LIKE 'x%' OR many[*] = 2 OR NOT many[*] = 2", payload))
                .isFalse();
    }

    @Test
    void damagedPayloadNeverThrows() {
        Filter filter = Filter.parseForSearch("customer.name = 'x' OR items[*].sku = 'x' OR items[0].price = 0");
        String symbols = "\"\\{}[],:u ";
        Random random = new Random(1);
        for (int round = 0; round < 5000; round++) {
            StringBuilder payload = new StringBuilder(ORDER);
            random.ints(2, 0, ORDER.length())
                    .forEach(at -> payload.setCharAt(at, symbols.charAt(random.nextInt(symbols.length()))));
            assertThatCode(() -> matches(filter, payload.toString()))
                    .as("%s", payload)
                    .doesNotThrowAnyException();
        }
    }
}
