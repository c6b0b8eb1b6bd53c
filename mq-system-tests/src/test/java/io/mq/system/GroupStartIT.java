package io.mq.system;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientResponseObserver;
import io.mq.proto.FetchOffsetsRequest;
import io.mq.proto.GroupPartition;
import io.mq.proto.Message;
import io.mq.proto.PublishRequest;
import io.mq.proto.StartPosition;
import io.mq.proto.SubscribeRequest;
import io.mq.system.process.ServerOptions;
import io.mq.system.process.ServerProcess;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What arrives for a group is sent to it, whatever becomes of the member and the server that were to have it. */
@SharesMachine
class GroupStartIT {

    private static final Duration SOON = Duration.ofSeconds(30);

    /** Takes so many messages and no more. */
    private static final class Member implements ClientResponseObserver<SubscribeRequest, Message> {

        private final int messagesMax;
        private final List<String> payloads = new CopyOnWriteArrayList<>();

        Member(int messagesMax) {
            this.messagesMax = messagesMax;
        }

        @Override
        public void beforeStart(ClientCallStreamObserver<SubscribeRequest> call) {
            call.disableAutoRequestWithInitial(messagesMax);
        }

        @Override
        public void onNext(Message message) {
            payloads.add(message.getPayload().toStringUtf8());
        }

        @Override
        public void onError(Throwable failure) {}

        @Override
        public void onCompleted() {}
    }

    private static Member join(TestClient client, String consumerId, int messagesMax) {
        Member member = new Member(messagesMax);
        client.async()
                .subscribe(
                        SubscribeRequest.newBuilder()
                                .setTopic("t")
                                .setConsumerGroup("g")
                                .setConsumerId(consumerId)
                                .setStart(StartPosition.newBuilder().setLatest(true))
                                .build(),
                        member);
        await().atMost(SOON)
                .ignoreExceptions()
                .until(() -> client
                        .calls()
                        .fetchOffsets(FetchOffsetsRequest.newBuilder()
                                .setTopic("t")
                                .setConsumerGroup("g")
                                .build())
                        .getPartitionsList()
                        .stream()
                        .allMatch(GroupPartition::hasPosition));
        return member;
    }

    private static void publish(TestClient client, int partition, String payload) {
        var unused = client.calls()
                .publish(PublishRequest.newBuilder()
                        .setTopic("t")
                        .setPartition(partition)
                        .setPayload(ByteString.copyFromUtf8(payload))
                        .build());
    }

    @Test
    void groupThatHasCommittedNothingMissesNothingWhenTheServerIsKilled(@TempDir Path directory) throws Exception {
        ServerOptions options = ServerOptions.in(directory);
        try (ServerProcess server = ServerProcess.start(options);
                TestClient client = new TestClient(server.grpcAddress())) {
            client.createTopic("t", 2);
            publish(client, 0, "old");
            Member first = join(client, "a", 1);
            publish(client, 0, "m0");
            publish(client, 1, "m1");
            await().atMost(SOON).until(() -> first.payloads.size() == 1);
            server.kill();
        }
        try (ServerProcess server = ServerProcess.start(options);
                TestClient client = new TestClient(server.grpcAddress())) {
            Member next = join(client, "b", Integer.MAX_VALUE);
            await().atMost(SOON).untilAsserted(() -> assertThat(next.payloads).containsExactlyInAnyOrder("m0", "m1"));
        }
    }
}
