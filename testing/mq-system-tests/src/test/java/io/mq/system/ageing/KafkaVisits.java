package io.mq.system.ageing;

import io.mq.system.kafka.WireClient;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.apache.kafka.clients.consumer.ConsumerPartitionAssignor.Subscription;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.internals.ConsumerProtocol;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData.JoinGroupRequestProtocol;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.utils.Utils;

/** Short-lived Kafka consumers. The {@link Bystander} brings the producers. */
final class KafkaVisits {

    /** The shortest that Kafka's coordinator allows. It passes in real time. */
    private static final int SESSION_MILLIS = 6000;

    private KafkaVisits() {}

    /** Leaves a group with commits, like a console consumer. */
    static void consume(Visit visit) {
        try (KafkaConsumer<String, String> consumer =
                visit.node().kafkaConsumer(visit.name(), Visit.TOPIC, Duration.ofMillis(50), visit.random())) {
            AgeingNode.await()
                    .until(() -> !consumer.poll(Duration.ofMillis(100)).isEmpty());
            consumer.commitSync();
        }
    }

    /** Leaves a member that never says goodbye. */
    static void joinAndVanish(Visit visit) throws IOException {
        var join = new JoinGroupRequestData()
                .setGroupId(visit.name())
                .setProtocolType(ConsumerProtocol.PROTOCOL_TYPE)
                .setSessionTimeoutMs(SESSION_MILLIS)
                .setRebalanceTimeoutMs(SESSION_MILLIS);
        byte[] subscription =
                Utils.toArray(ConsumerProtocol.serializeSubscription(new Subscription(List.of(Visit.TOPIC))));
        join.protocols().add(new JoinGroupRequestProtocol().setName("range").setMetadata(subscription));
        try (WireClient wire = visit.node().kafkaWire()) {
            // The coordinator may still be loading after a restart.
            AgeingNode.await()
                    .until(
                            () -> Errors.forCode(wire.call(join, 3, JoinGroupResponseData.class)
                                    .errorCode()),
                            Errors.NONE::equals);
        }
    }
}
