package io.mq.kafka.group;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.mq.core.broker.group.PruneRequest;
import io.mq.core.broker.shard.BrokerPlatform;
import io.mq.core.config.KafkaSettings;
import io.mq.core.delivery.KafkaMembers;
import io.mq.core.delivery.MemberDescription.Origin;
import io.mq.core.message.topic.TopicConfig;
import io.mq.kafka.TestKafka;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class MemberAdoptionTest {

    private final AtomicLong passedNanos = new AtomicLong();

    @RegisterExtension
    final TestKafka kafka = TestKafka.with()
            .on(real -> new BrokerPlatform(
                    real.disk(),
                    real.clock(),
                    () -> System.nanoTime() + passedNanos.get(),
                    real.random(),
                    real.newNodeId(),
                    real.listener(),
                    real.leadership()));

    @Test
    void silentLoadedMemberStaysAsLongAsTheCoordinatorHasIt() throws IOException {
        kafka.broker().topics().create("t", 1, TopicConfig.DEFAULTS).join();
        new ClassicMember(kafka.connect(), "g", "t").join().commit(0);
        kafka.restart();
        KafkaMembers members = kafka.broker().groups().kafka().members();
        await().until(() -> members.hasMembers("g"));
        KafkaMembers.Identity identity = new KafkaMembers.Identity("", "", new Origin("", "", ""), Instant.EPOCH);
        Duration session = kafka.configuration().get(KafkaSettings.SESSION_TIMEOUT);
        members.adopt("g", "expelled", identity, Map.of("t", List.of(0)), session);

        passedNanos.set(session.plusSeconds(1).toNanos());
        await().until(() -> members.topicsOf("g", "expelled").isEmpty());

        PruneRequest prune = new PruneRequest(List.of("g"), Duration.ZERO, false, false);
        assertThat(kafka.broker().idleGroups().prune(prune).join()).isEmpty();
        assertThat(members.hasMembers("g")).isTrue();
    }
}
