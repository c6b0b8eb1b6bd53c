package io.mq.system.released;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import io.mq.client.ConsumedMessage;
import io.mq.client.Consumer;
import io.mq.client.ConsumerConfig;
import io.mq.client.MqClient;
import io.mq.core.command.FeatureLevels;
import io.mq.jms.MqXAConnectionFactory;
import jakarta.jms.JMSConsumer;
import jakarta.jms.XAJMSContext;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;
import org.awaitility.Awaitility;

/** Continues the work that {@link StoreAndMessaging} left on a released version. */
public final class StoreAndMessagingChecks {

    private static final Duration WAIT_MAX = Duration.ofMinutes(1);

    private StoreAndMessagingChecks() {}

    /**
     * Uses the first set of data before the upgrade is finished, and the second afterwards.
     *
     * @param isPreviousRelease whether the data keeps its feature level until then; older data is raised at startup
     */
    public static void assertUsableAcrossTheUpgrade(Addresses node, boolean isPreviousRelease) throws Exception {
        assertUsable(node.grpc(), 0);
        StoreAndMessaging.evictAndSnapshot(node.url());
        assertUpgradesFrom(node, isPreviousRelease ? FeatureLevels.OLDEST_WRITTEN : FeatureLevels.NEWEST);
        assertUsable(node.grpc(), 1);
    }

    static void assertUpgradesFrom(Addresses node, int releasedLevel) throws IOException, InterruptedException {
        assertThat(featureLevel(node)).isEqualTo(releasedLevel);
        RestPromises.send(node.url(), "POST /api/v1/cluster/upgrade");
        assertThat(featureLevel(node)).isEqualTo(FeatureLevels.NEWEST);
    }

    private static int featureLevel(Addresses node) throws IOException, InterruptedException {
        JsonObject cluster = RestValues.get(node.url() + "/api/v1/cluster", "").getAsJsonObject();
        return cluster.get("featureLevel").getAsInt();
    }

    static void assertUsable(String grpcAddress, int runNumber) throws XAException {
        try (XAJMSContext context = new MqXAConnectionFactory(grpcAddress).createXAContext()) {
            context.setClientID("reader");
            JMSConsumer subscriber = context.createDurableConsumer(
                    context.createTopic("news-" + runNumber), "digest-" + runNumber, "urgent", false);
            assertThat(next(subscriber)).isEqualTo("waiting");

            Xid xid = StoreAndMessaging.xid(runNumber);
            assertThat(context.getXAResource().recover(XAResource.TMSTARTRSCAN))
                    .extracting(Xid::getGlobalTransactionId)
                    .contains(xid.getGlobalTransactionId());
            context.getXAResource().commit(xid, false);
            assertThat(next(context.createConsumer(context.createQueue("credits-" + runNumber))))
                    .isEqualTo("transfer");
        }
        assertTieredMessagesAreDelivered(grpcAddress, "tiered-" + runNumber);
    }

    private static String next(JMSConsumer consumer) {
        return consumer.receiveBody(String.class, WAIT_MAX.toMillis());
    }

    private static void assertTieredMessagesAreDelivered(String grpcAddress, String topic) {
        try (MqClient client = MqClient.forTarget(grpcAddress).build();
                Consumer consumer =
                        client.consumer(ConsumerConfig.group(topic, topic).build())) {
            List<ConsumedMessage> received = new ArrayList<>();
            Awaitility.await().atMost(WAIT_MAX).untilAsserted(() -> {
                received.addAll(consumer.poll(Duration.ofMillis(100)));
                assertThat(received).hasSize(StoreAndMessaging.TIERED_MESSAGES);
            });
            assertThat(received)
                    .extracting(ConsumedMessage::payloadText)
                    .containsOnly(StoreAndMessaging.TIERED_PAYLOAD);
        }
    }
}
