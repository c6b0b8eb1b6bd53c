package io.mq.jms;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import jakarta.jms.InvalidDestinationException;
import jakarta.jms.Queue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class MqDestinationTest {

    @ParameterizedTest
    @CsvSource({"MY_QUEUE.eu-1,MY_QUEUE.eu-1", "jms/orders,jms_2Forders", "queue://orders,orders", "é 1,_C3_A9_201"})
    void namesMapToValidTopicNames(String name, String topic) throws Exception {
        assertThat(new MqQueue(name).brokerName()).isEqualTo(topic);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "..", "a.*", "a.#", ">", "a,b", "a::b", "a?exclusive=true", "topic://a"})
    void specialSyntaxIsRefused(String name) {
        assertThatThrownBy(() -> new MqQueue(name).brokerName()).isInstanceOf(InvalidDestinationException.class);
    }

    @Test
    void equalityDependsOnKindAndName() throws Exception {
        Queue foreign = () -> "a";

        assertThat(MqDestination.from(foreign))
                .isEqualTo(new MqQueue("queue://a"))
                .isNotEqualTo(new MqTopic("a"));
    }
}
