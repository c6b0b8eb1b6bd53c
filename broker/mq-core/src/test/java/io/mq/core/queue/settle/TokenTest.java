package io.mq.core.queue.settle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.mq.core.error.BrokerException;
import io.mq.core.message.topic.Topic;
import io.mq.core.message.topic.TopicConfig;
import java.time.Instant;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class TokenTest {

    private static final Topic TOPIC = new Topic(7, "t", 20, TopicConfig.DEFAULTS, 1 << 20, Instant.EPOCH);

    @ParameterizedTest
    @CsvSource({"0, 0, 0", "19, 1234567890, -1", "3, 9223372036854775807, -9223372036854775808"})
    void roundTrips(int partition, long offset, long leaseId) {
        Token token = new Token(TOPIC.partition(partition), offset, leaseId);

        assertThat(Token.parse(token.toString(), TOPIC)).isEqualTo(token);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "7",
                "7-0",
                "7-0-1",
                "7-0-1-",
                "-0-1-a",
                "7--1-a",
                "7-0--a",
                "8-0-1-a",
                "7-20-1-a",
                "7-0-/-a",
                "7-0-:-a",
                "7-0-1-g",
                "4294967303-0-1-a",
                "7-4294967296-1-a",
                "7-0-9223372036854775808-a",
                "7-0-18446744073709551617-a",
                "7-0-1-10000000000000000"
            })
    void rejectsMalformedForeignAndOverflowingTokens(String text) {
        assertThatExceptionOfType(BrokerException.class)
                .isThrownBy(() -> Token.parse(text, TOPIC))
                .withMessageContaining("must be the token of a message received from topic 't'");
    }
}
