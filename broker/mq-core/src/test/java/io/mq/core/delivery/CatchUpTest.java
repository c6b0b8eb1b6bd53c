package io.mq.core.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import io.mq.core.message.topic.Topic;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Many subscriptions that catch up at the same time do not delay other readers. */
class CatchUpTest {
    private static final int READERS = 100;
    private static final int BACKLOG = 200;

    private final ManualExecutor pool = new ManualExecutor();
    private final ManualExecutor eventLoop = new ManualExecutor();
    private final Executor fair = new FairExecutor(pool);
    private final DeliveryFixture fixture = new DeliveryFixture(fair, 1 << 20);
    private final List<RecordingSubscriber> crowd = new ArrayList<>();
    private final RecordingSubscriber bystander = RecordingSubscriber.unlimited();
    private Topic quiet;

    @BeforeEach
    void manySubscriptionsFallBehind() {
        Topic busy = fixture.create("busy", 1);
        quiet = fixture.create("quiet", 1);
        fixture.read(quiet, bystander);
        for (int i = 0; i < READERS; i++) {
            crowd.add(RecordingSubscriber.unlimited().on(eventLoop));
            fixture.read(busy, crowd.get(i));
        }
        pool.runAll();
        for (int i = 0; i < BACKLOG; i++) {
            fixture.publish(busy, 0, "m");
        }
        eventLoop.runAll();
    }

    @Test
    void backlogsAreSentByThePoolAndNotByTheEventLoop() {
        assertThat(crowd).allSatisfy(reader -> assertThat(reader.offsets()).isEmpty());
        pool.runAll();
        assertThat(crowd).allSatisfy(reader -> assertThat(reader.offsets()).hasSize(BACKLOG));
    }

    @Test
    void eventLoopSendsAgainOnceAllHaveCaughtUp() {
        pool.runAll();
        bystander.on(eventLoop);
        publishToBystander(20);
        eventLoop.runAll();
        assertThat(bystander.offsets()).hasSize(20);
    }

    @Test
    void otherTaskWaitsForAtMostOneCatchUpTask() {
        AtomicBoolean hasRun = new AtomicBoolean();
        fair.execute(() -> hasRun.set(true));
        pool.runOne();
        pool.runOne();
        assertThat(hasRun).isTrue();
    }

    @Test
    void subscriptionWithSmallBacklogOvertakesLaggingSubscriptions() {
        publishToBystander(20);
        for (int i = 0; i < 4; i++) {
            pool.runOne();
        }
        assertThat(bystander.offsets()).hasSize(20);
    }

    @Test
    void otherTasksDoNotStarveLaggingSubscriptions() {
        for (int i = 0; i < 1000; i++) {
            fair.execute(() -> {});
        }
        for (int i = 0; i < 2 * READERS; i++) {
            pool.runOne();
        }
        assertThat(crowd).allSatisfy(reader -> assertThat(reader.offsets()).hasSize(BACKLOG));
    }

    private void publishToBystander(int messages) {
        for (int i = 0; i < messages; i++) {
            fixture.publish(quiet, 0, "m");
        }
    }
}
