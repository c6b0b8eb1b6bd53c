package io.mq.system.released;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Duration;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.mq.proto.DescribeConsumerGroupRequest;
import io.mq.proto.GroupPause;
import io.mq.proto.GroupSettings;
import io.mq.proto.Message;
import io.mq.proto.MessageQueueServiceGrpc;
import io.mq.proto.MessageQueueServiceGrpc.MessageQueueServiceBlockingStub;
import io.mq.proto.PublishRequest;
import io.mq.proto.PublishResponse;
import io.mq.proto.ReceiveRequest;
import io.mq.proto.ResumeConsumerGroupRequest;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Continues the work that {@link CompactionAndJobs} left on a released version. The node needs {@link #SETTINGS}, and
 * the clock of {@link ReleaseInspector#soonAfterRecording}.
 */
final class CompactionAndJobsChecks {

    /** Compaction waits for both of these intervals. */
    static final Map<String, String> SETTINGS =
            Map.of("mq.retention.interval", "100ms", "mq.checkpoint.interval", "200ms");

    /** Longer than the rate limit delays a delivery. */
    private static final Duration BRIEFLY =
            Duration.newBuilder().setNanos(300_000_000).build();

    private static final Duration PATIENTLY =
            Duration.newBuilder().setSeconds(20).build();

    private CompactionAndJobsChecks() {}

    static void assertUsable(Addresses node, int runNumber) throws IOException, InterruptedException {
        RestPromises.send(
                node.url(), "POST /api/v1/topics/prices-%d/messages?key=tea text/plain 4.30".formatted(runNumber));
        ManagedChannel channel =
                NettyChannelBuilder.forTarget(node.grpc()).usePlaintext().build();
        try {
            MessageQueueServiceBlockingStub calls = MessageQueueServiceGrpc.newBlockingStub(channel);
            assertIdsAreRemembered(calls, runNumber);
            assertPausesAndLimitsApply(calls, runNumber);
        } finally {
            channel.shutdownNow();
        }
        CompactionAndJobs.awaitCompacted(node.url(), "prices-" + runNumber, List.of(3, 4, 5));
    }

    private static void assertIdsAreRemembered(MessageQueueServiceBlockingStub calls, int runNumber) {
        for (long i = 0; i <= CompactionAndJobs.CALLS; i++) {
            assertThat(calls.publish(PublishRequest.newBuilder()
                            .setTopic("calls-" + runNumber)
                            .setDeduplicationId("call-" + i)
                            .build()))
                    .returns(i, PublishResponse::getOffset)
                    .returns(i < CompactionAndJobs.CALLS, PublishResponse::getDuplicate);
        }
    }

    private static void assertPausesAndLimitsApply(MessageQueueServiceBlockingStub calls, int runNumber) {
        GroupPause timed =
                calls.describeConsumerGroup(describe("resting-" + runNumber)).getPause();
        assertThat(timed.getUntil().getSeconds() - timed.getSince().getSeconds())
                .isEqualTo(TimeUnit.DAYS.toSeconds(1));

        String group = "callers-" + runNumber;
        ReceiveRequest.Builder receive = ReceiveRequest.newBuilder()
                .setTopic("calls-" + runNumber)
                .setConsumerGroup(group)
                .setMessagesMax(CompactionAndJobs.CALLS);
        assertThat(calls.receive(receive.setWait(BRIEFLY).build()).getMessagesList())
                .as("while paused")
                .isEmpty();

        calls.resumeConsumerGroup(
                ResumeConsumerGroupRequest.newBuilder().setConsumerGroup(group).build());
        assertThat(calls.receive(receive.setWait(PATIENTLY).build()).getMessagesList())
                .extracting(Message::getOffset)
                .containsExactly(0L);
        assertThat(calls.receive(receive.setWait(BRIEFLY).build()).getMessagesList())
                .as("at the concurrency limit")
                .isEmpty();
        assertThat(calls.describeConsumerGroup(describe(group)).getSettings())
                .returns(12.5, GroupSettings::getRateLimit)
                .returns(1, GroupSettings::getConcurrencyLimit);
    }

    private static DescribeConsumerGroupRequest describe(String group) {
        return DescribeConsumerGroupRequest.newBuilder().setConsumerGroup(group).build();
    }
}
