package io.mq.kafka.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.mq.core.cluster.KafkaDirectory.Listener;
import io.mq.core.cluster.KnownLeadership;
import io.mq.core.cluster.Leadership;
import io.mq.core.cluster.NodeAddresses;
import io.mq.core.config.Configuration;
import io.mq.core.config.SocketAddresses.HostAndPort;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.apache.kafka.common.Node;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BrokersTest {

    private static Listener listener(String name) {
        return new Listener(name, new HostAndPort(name, 9092), "");
    }

    private static Leadership ledBy(String name) {
        KnownLeadership leadership = new KnownLeadership();
        leadership.update(false, Optional.of(new NodeAddresses(name, "", "")));
        return leadership;
    }

    @Test
    void shardHasALeaderOnlyIfClientsCanReachIt() {
        Brokers brokers = new Brokers(
                listener("n1"),
                List.of(listener("n2")),
                List.of(ledBy("n3"), ledBy("n2"), Leadership.ALONE, new KnownLeadership()));

        assertThat(brokers.leaderOf(0)).isEmpty();
        assertThat(brokers.leaderOf(1)).map(Node::host).hasValue("n2");
        assertThat(brokers.leaderOf(2)).hasValue(brokers.self());
        assertThat(brokers.leaderOf(3)).isEmpty();
        assertThat(brokers.controller()).isEqualTo(brokers.self());
        assertThat(brokers.replicasOf(1)).containsExactly(Brokers.hash("n2"), Brokers.hash("n1"));
    }

    /** Nodes of different versions must agree on the ids. The value is CRC-32C's check value without its top bits. */
    @Test
    void idDependsOnlyOnTheName() {
        assertThat(new Brokers(listener("123456789"), List.of(listener("0")), List.of())
                        .self()
                        .id())
                .isEqualTo(0x23069283);
    }

    @Test
    void nodesWithTheSameHashAgreeOnDistinctIds() {
        Map<Integer, String> byHash = new HashMap<>();
        Random random = new Random(1);
        String first;
        String second;
        do {
            second = Long.toHexString(random.nextLong());
            first = byHash.put(Brokers.hash(second), second);
        } while (first == null);

        Brokers atFirst = new Brokers(listener(first), List.of(listener(second)), List.of());
        Brokers atSecond = new Brokers(listener(second), List.of(listener(first)), List.of());

        assertThat(atFirst.self().id()).isNotEqualTo(atSecond.self().id());
        assertThat(atFirst.all()).isEqualTo(atSecond.all());
    }

    @ParameterizedTest
    @CsvSource({
        "localhost, '',          '',       localhost:9092",
        "0.0.0.0,   '',          '',       ",
        "0.0.0.0,   node-1:7800, '',       node-1:9092",
        "127.0.0.1, node-1:7800, '',       127.0.0.1:9092",
        "0.0.0.0,   node-1:7800, public:1, public:1"
    })
    void advertisedAddressIsNeverAWildcard(String host, String cluster, String advertised, String expected) {
        Map<String, String> given = Map.of(
                "mq.kafka.addr", host + ":0", "mq.cluster.addr", cluster, "mq.kafka.advertised-addr", advertised);
        Configuration configuration = Configuration.read(given.keySet(), key -> Optional.ofNullable(given.get(key)));

        assertThat(KafkaNodes.advertised(configuration, new InetSocketAddress(host, 9092))
                        .map(HostAndPort::toString))
                .isEqualTo(Optional.ofNullable(expected));
    }
}
