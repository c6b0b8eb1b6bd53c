package io.mq.core.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.mq.batch.Record;
import io.mq.core.broker.publish.PublishRequest;
import io.mq.core.error.Reason;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;

class DeadLetterAccessTest extends SessionFixture {

    private static void publishDeadLetter(Session session, String topic) {
        Record record = new Record(Optional.empty(), ByteBuffer.allocate(1), List.of());
        session.publisher()
                .publish(new PublishRequest(topic, OptionalInt.empty(), record, true, Optional.empty()))
                .join();
    }

    @Test
    void deadLettersOfADeniedTopicAreNeitherListedNorRead() {
        publishDeadLetter(admin, "payroll");
        Session eve = user("eve", "consumer");
        deny("eve", "all topic:payroll");

        assertThat(eve.topics().list()).extracting(each -> each.topic().name()).containsExactly("news");
        assertRefused(
                Reason.PERMISSION_DENIED,
                () -> eve.reader().fetch("payroll.dlq", 0, 0, 1, 1 << 20, Duration.ZERO, bytes -> true));
        assertRefused(Reason.PERMISSION_DENIED, () -> receive(eve, "payroll.dlq", Duration.ZERO));

        allow("eve", "consume topic:payroll.dlq");
        assertThat(eve.reader()
                        .fetch("payroll.dlq", 0, 0, 1, 1 << 20, Duration.ZERO, bytes -> true)
                        .join()
                        .messages())
                .hasSize(1);
    }

    @Test
    void consumerPublishesDeadLettersUnlessPublishingIsDenied() {
        Session eve = user("eve", "consumer");
        publishDeadLetter(eve, "news");

        deny("eve", "publish topic:news");
        assertRefused(Reason.PERMISSION_DENIED, () -> publishDeadLetter(eve, "news"));

        allow("eve", "publish topic:news.dlq");
        publishDeadLetter(eve, "news");

        deny("eve", "publish topic:*");
        assertRefused(Reason.PERMISSION_DENIED, () -> publishDeadLetter(eve, "payroll"));
        assertThat(fixture.fetch("news.dlq", 0, 0)).hasSize(2);
    }
}
