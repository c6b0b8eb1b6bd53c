package io.mq.core.queue.admin;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Random;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ReasonPatternTest {

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            Gateway timeout for order 4711                  | Gateway timeout for order <*>
            order 404 not found                             | order <*> not found
            ORD-4711 of user42 and cus_NffrFeUfNVaHib.      | <*> of <*> and <*>.
            balance -1,234.50 after 30s                     | balance <*> after <*>
            at 2026-01-31T12:00:00.123+02:00: late          | at <*>: late
            since Mon Dec 28 07:02:43 UTC 2026              | since <*> UTC <*>
            since Tue, 3 Feb 2026 07:02:43 GMT              | since <*> GMT
            db/10.0.0.7:5432 or [fe80::abcd:1]:80           | db/<*> or [<*>]:<*>
            bounced to:jörg.b+x@example.com                 | bounced to:<*>
            rows [1, 22, 333]                               | rows [<*>]
            GET https://shop.test/orders/17?try=2: HTTP 503 | GET https://shop.test/orders/<*>?try=<*>: HTTP 503
            {"id":17,"status":429}                          | {"id":<*>,"status":429}
            unknown zip code 10115                          | unknown zip code <*>
            订单4711超时                                     | 订单<*>超时
            """)
    void valuesAreMasked(String reason, String pattern) {
        assertThat(ReasonPattern.of(reason)).isEqualTo(pattern);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "exit status 65",
                "HTTP/1.1 502",
                "503 Service Unavailable",
                "the gateway returned 429",
                "Server returned HTTP response code: 400",
                "SQLState: 40P01",
                "ORA-00001: unique constraint",
                "invalid UTF-8",
                "com.amazonaws.s3.AmazonS3Exception: denied",
                "missing field 'amount'",
                "May not be empty"
            })
    void codesAndNamesStay(String reason) {
        assertThat(ReasonPattern.of(reason)).isEqualTo(reason);
    }

    @Test
    void patternIsOneLine() {
        assertThat(ReasonPattern.of(" failed\r\n\tat Main.java:17\n")).isEqualTo("failed at Main.java:<*>");
    }

    @Test
    void terminalEscapesAreDropped() {
        assertThat(ReasonPattern.of("\033[2J\033[1;31mTimeout\033(B\033[m for 17"))
                .isEqualTo("Timeout for <*>");
    }

    @Test
    void randomIdsShareOnePattern() {
        Random random = new Random(1);
        for (int i = 0; i < 10_000; i++) {
            String reason = "order %d in %s has hash %08x"
                    .formatted(i, new UUID(random.nextLong(), random.nextLong()), random.nextInt());
            assertThat(ReasonPattern.of(reason)).as(reason).isEqualTo("order <*> in <*> has hash <*>");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"a", "1.", "a:", "a@", "-", "a_A", "Mon "})
    void longRepetitionsDoNotOverflowTheStack(String unit) {
        assertThat(ReasonPattern.of("x " + unit.repeat(50_000))).startsWith("x ");
    }
}
