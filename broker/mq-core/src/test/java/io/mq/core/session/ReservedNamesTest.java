package io.mq.core.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.mq.batch.NameEscapes;
import io.mq.core.error.Reason;
import io.mq.core.message.topic.TopicConfig;
import io.mq.core.message.topic.TopicSetting;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Checks which destinations may use the same topic. */
class ReservedNamesTest extends SessionFixture {
    private static final boolean QUEUE = true;
    private static final boolean TOPIC = false;

    private CompletableFuture<Void> use(boolean isQueue, String name) {
        return start(NameEscapes.ofDestination(name), name, isQueue);
    }

    private CompletableFuture<Void> start(String topic, String name, boolean isQueue) {
        return CompletableFuture.completedFuture(admin.connections())
                .thenCompose(session -> session.ensureDestination(topic, name, isQueue, true, 0));
    }

    private void reserve(String topic, String destination) {
        TopicConfig change = TopicConfig.DEFAULTS.with(TopicSetting.DESTINATION, destination);
        fixture.broker().topics().alter(topic, 0, change).join();
    }

    @Test
    void otherKindOrNameIsRefusedUntilTheSettingIsRemoved() {
        use(TOPIC, "report 24").join();

        assertRefused(Reason.TOPIC_EXISTS, use(QUEUE, "report 24")::join);
        assertRefused(Reason.TOPIC_EXISTS, use(TOPIC, "report_2024")::join);
        assertThat(admin.groups().names()).isEmpty();

        reserve("report_2024", "");
        use(QUEUE, "report_2024").join();
    }

    @Test
    void clientThatGivesNoNameIsCheckedOnlyForTheKind() {
        use(QUEUE, "a/b").join();

        start("a_2Fb", "", QUEUE).join();
        assertRefused(Reason.TOPIC_EXISTS, start("a_2Fb", "", TOPIC)::join);
    }

    @Test
    void deadLettersAndTopicsOfOtherClientsAreNotReserved() {
        start("old", "", QUEUE).join();

        for (String name : List.of("old", "news", "orders.dlq")) {
            use(QUEUE, name).join();
            use(TOPIC, name).join();
        }
    }

    @Test
    void topicRestoredUnderAnotherNameKeepsOnlyItsKind() {
        reserve("news", "queue://original");

        use(QUEUE, "news").join();
        assertRefused(Reason.TOPIC_EXISTS, use(TOPIC, "news")::join);
    }

    @Test
    void creatingTheTopicAgainNeedNotNameItsDestination() {
        use(TOPIC, "prices").join();

        admin.topics()
                .create("prices", 1, TopicConfig.DEFAULTS.with(TopicSetting.DELETE_SETTLED, true))
                .join();
    }

    @Test
    void concurrentCreationsFailOnlyIfTheyConflict() {
        CompletableFuture.allOf(start("same", "", QUEUE), use(QUEUE, "same")).join();

        assertThat(List.of(use(QUEUE, "a b"), use(QUEUE, "a_20b"), use(TOPIC, "a b")))
                .map(call -> call.handle((done, failure) -> failure == null).join())
                .containsOnlyOnce(true);
    }

    @Test
    void invalidNamesAreRefused() {
        assertRefused(Reason.INVALID_FIELD, start("a", "b", QUEUE)::join);
        assertRefused(Reason.INVALID_FIELD, () -> reserve("news", "news"));
        assertRefused(Reason.INVALID_FIELD, () -> reserve("news", "queue://" + "n".repeat(250)));
    }
}
