package io.mq.grpc;

import static io.mq.grpc.FailedCallAssert.assertThatCall;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.Status.Code;
import io.mq.proto.ConsumeInit;
import io.mq.proto.FetchRequest;
import io.mq.proto.MessageQueueServiceGrpc;
import io.mq.proto.MessageQueueServiceGrpc.MessageQueueServiceStub;
import io.mq.proto.PeekRequest;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Tests clients that stop reading large messages while others keep reading. The server has memory for two such
 * messages.
 */
@Tag("slow")
class SlowReadersTest {

    private static final int LARGE_BYTES = 3 << 20;
    private static final int MESSAGES = 5;

    @RegisterExtension
    final ServerFixture server = ServerFixture.with(
            "mq.limits.message-bytes-max=4MiB",
            "mq.limits.in-flight-bytes-max=8MiB",
            "mq.journal.file-bytes=16MiB",
            "mq.delivery.stall-timeout=500ms");

    @BeforeEach
    void store() {
        server.createTopic("t", 1);
        for (int i = 0; i < MESSAGES; i++) {
            var _ = server.queue()
                    .publish(Requests.message("t", new byte[LARGE_BYTES]).build());
        }
    }

    /** Returns a client with its own connection, so that clients do not block each other through flow control. */
    private MessageQueueServiceStub client() {
        return MessageQueueServiceGrpc.newStub(server.newChannel());
    }

    private List<SubscribeClient> stopped(int count) {
        List<SubscribeClient> stopped = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            stopped.add(SubscribeClient.notReading(client(), Requests.reader("t")));
        }
        await().until(() -> sentMessages() == Math.min(count, 2));
        return stopped;
    }

    private long sentMessages() {
        return server.broker()
                .status()
                .counters()
                .of(server.broker().topics().describe("t").topic())
                .deliveredMessages();
    }

    @Test
    void activeReadersReceiveAllMessagesDespiteStalledReaders() throws Exception {
        stopped(6);
        SubscribeClient reader = SubscribeClient.reading(client(), Requests.reader("t"));
        SubscribeClient member =
                SubscribeClient.reading(client(), Requests.member("t", "g", "waits-for-longer-than-members-may-stall"));
        ConsumeClient consumer = ConsumeClient.open(client());
        consumer.init(ConsumeInit.newBuilder().addTopics("t").build());
        consumer.credit(MESSAGES, Long.MAX_VALUE);
        assertThat(sentMessages()).isEqualTo(2);

        server.createTopic("small", 1);
        SubscribeClient small = server.subscribe(Requests.reader("small"));
        server.publish("small", "passes");
        assertThat(small.awaitTexts(1)).containsExactly("passes");
        assertThat(reader.count()).isZero();

        reader.await(MESSAGES);
        member.await(MESSAGES);
        assertThat(consumer.nextPayloads(MESSAGES)).hasSize(MESSAGES);
    }

    @Test
    void onlyOneStalledReaderIsEndedForOneWaitingReader() {
        List<SubscribeClient> stopped = stopped(2);
        SubscribeClient.reading(client(), Requests.reader("t")).await(MESSAGES);

        stopped.forEach(tail -> tail.take(MESSAGES));
        await().until(() -> stopped.stream().anyMatch(tail -> tail.end().isPresent())
                && stopped.stream().anyMatch(tail -> tail.count() == MESSAGES));
        assertThat(stopped)
                .flatExtracting(tail -> tail.end().stream().toList())
                .singleElement()
                .satisfies(end -> assertThat(end.getStatus().getCode()).isEqualTo(Code.RESOURCE_EXHAUSTED));
    }

    @Test
    void stalledReaderCanResumeIfNoCallWaitsForMemory() {
        SubscribeClient tail = stopped(1).get(0);
        tail.take(MESSAGES);

        assertThat(tail.await(MESSAGES)).hasSize(MESSAGES);
    }

    @Test
    void unaryResponsesWaitForMemory() {
        stopped(2);

        var fetched =
                server.queue().fetch(FetchRequest.newBuilder().setTopic("t").build());
        assertThat(fetched.getBatchesCount()).isEqualTo(1);
        var peeked = server.queue().peek(PeekRequest.newBuilder().setTopic("t").build());
        assertThat(peeked.getMessagesList()).isNotEmpty();
        assertThatCall(() -> server.queue()
                        .fetch(FetchRequest.newBuilder().setTopic("unknown").build()))
                .hasCode(Code.NOT_FOUND);
    }
}
