package io.mq.kafka;

import static io.mq.kafka.StubRequests.PRODUCE;
import static io.mq.kafka.StubRequests.SYNC;
import static io.mq.kafka.StubRequests.produce;
import static io.mq.kafka.StubRequests.sync;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.mq.kafka.StubRequests.Pending;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.FutureTask;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.SyncGroupResponseData;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class ListenerLifecycleTest {

    private final Set<Thread> threadsBefore = Thread.getAllStackTraces().keySet();
    private final StubRequests handlers = new StubRequests();

    @RegisterExtension
    final TestKafka kafka = TestKafka.with("mq.shutdown-grace=8s").serving(node -> handlers.apis());

    @Test
    void stopAnswersProduceRequestsEndsLongPollsAndLeavesNoThread() throws Exception {
        RawClient producer = kafka.connect();
        producer.send(produce(10), PRODUCE);
        Pending produced = handlers.next();
        RawClient poller = kafka.connect();
        poller.send(sync(), SYNC);
        handlers.next();
        FutureTask<Void> stopped = new FutureTask<>(() -> {
            kafka.stop();
            return null;
        });

        new Thread(stopped).start();

        assertThat(poller.isClosedByServer()).isTrue();
        produced.response().complete(new ProduceResponseData());
        assertThat(producer.receiveResponse().data()).isInstanceOf(ProduceResponseData.class);
        stopped.get();
        await().untilAsserted(() -> {
            Set<Thread> added = new HashSet<>(Thread.getAllStackTraces().keySet());
            added.removeAll(threadsBefore);
            assertThat(added).extracting(Thread::getName).noneMatch(name -> name.matches(".*(kafka|coordinator).*"));
        });
    }

    @Test
    void sessionTimeoutMustExceedTheHeartbeatInterval() {
        kafka.set("mq.kafka.session-timeout=2s").set("mq.kafka.heartbeat-interval=2s");

        assertThatThrownBy(kafka::restart)
                .hasMessageContaining("raise it, or lower mq.kafka.heartbeat-interval=2000ms");
    }

    @Test
    @Tag("slow")
    void idleConnectionIsClosedButNotOneThatWaitsForTheBroker() throws Exception {
        kafka.set("mq.kafka.idle-timeout=2s").restart();
        RawClient poller = kafka.connect();
        poller.send(sync(), SYNC);
        Pending pending = handlers.next();

        assertThat(kafka.connect().isClosedByServer()).isTrue();

        pending.response().complete(new SyncGroupResponseData());
        assertThat(poller.receiveResponse().data()).isInstanceOf(SyncGroupResponseData.class);
    }
}
