package io.mq.core.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mq.core.access.Resource.Kind;
import io.mq.core.error.BrokerException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PermissionTest {

    @ParameterizedTest
    @ValueSource(
            strings = {
                "publish,describe topic:orders",
                "publish topic:orders.*",
                "all topic:*",
                "consume group:%u-*",
                "all cluster",
                "describe,alter cluster"
            })
    void textFormRoundTrips(String text) {
        assertThat(Permission.parse(text)).hasToString(text);
    }

    @Test
    void parsingIgnoresCaseWhitespaceAndOperationOrder() {
        assertThat(Permission.parse("  Publish,DESCRIBE   Topic:orders ")).hasToString("publish,describe topic:orders");
        assertThat(Permission.parse("alter,administer,describe cluster")).hasToString("all cluster");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "publish",
                "publish topic",
                "publish topic:",
                "publish topic:a*b",
                "publish topic:**",
                "publish topic:ä",
                "publish queue:orders",
                "publish cluster",
                "publish cluster:x",
                "publish group:g",
                "read topic:orders",
                ", topic:orders",
                "publish topic:orders topic:other"
            })
    void invalidPermissionIsRejectedWithExpectedSyntax(String text) {
        assertThatThrownBy(() -> Permission.parse(text))
                .isInstanceOf(BrokerException.class)
                .hasMessageContaining("expected");
    }

    @Test
    void trailingAsteriskMatchesAnySuffix() {
        Permission prefix = Permission.parse("publish topic:orders.*");
        assertThat(prefix.covers(Operation.PUBLISH, Kind.TOPIC, "orders.eu")).isTrue();
        assertThat(prefix.covers(Operation.PUBLISH, Kind.TOPIC, "orders")).isFalse();
        assertThat(prefix.covers(Operation.CONSUME, Kind.TOPIC, "orders.eu")).isFalse();
        assertThat(prefix.covers(Operation.PUBLISH, Kind.GROUP, "orders.eu")).isFalse();
        Permission exact = Permission.parse("publish topic:orders");
        assertThat(exact.covers(Operation.PUBLISH, Kind.TOPIC, "orders2")).isFalse();
    }

    /** A user name that comes from a certificate may contain an asterisk, which must not act as a wildcard. */
    @Test
    void asteriskInUserNameIsNotAWildcard() {
        Permission own = Permission.parse("publish topic:%u").forUser("*");
        assertThat(own.covers(Operation.PUBLISH, Kind.TOPIC, "orders")).isFalse();
        Permission alice = Permission.parse("publish topic:%u-*").forUser("alice");
        assertThat(alice.covers(Operation.PUBLISH, Kind.TOPIC, "alice-1")).isTrue();
        assertThat(alice.covers(Operation.PUBLISH, Kind.TOPIC, "bob-1")).isFalse();
    }

    @Test
    void refusalOfAKafkaGroupIdNamesTheGroup() {
        assertThatThrownBy(() -> Permission.parse("seek group:back:billing"))
                .hasMessageEndingWith("it has the name back_3Abilling");
    }
}
