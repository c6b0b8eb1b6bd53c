package io.mq.grpc;

import static io.mq.grpc.FailedCallAssert.assertThatCall;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import io.mq.core.error.Reason;
import io.mq.proto.CreateTopicRequest;
import io.mq.proto.ListTopicsRequest;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class ClientVersionTest {
    private static final Metadata.Key<String> HEADER =
            Metadata.Key.of("mq-client-version", Metadata.ASCII_STRING_MARSHALLER);

    private final SwitchedLeadership leadership = new SwitchedLeadership();

    @RegisterExtension
    final ServerFixture leader = ServerFixture.with();

    @RegisterExtension
    final ServerFixture follower = ServerFixture.with().ledBy(leadership);

    @BeforeEach
    void leaderLeads() {
        leadership.leads("n1", leader.address());
    }

    @Test
    void onlyTheNodeThatServesTheCallConfirmsAVersionOfItsReleaseOrOlder() {
        String own = leader.broker().status().version();
        String laterPatch = own.replaceFirst("^(\\d+\\.\\d+).*", "$1.99");

        for (String version : new String[] {own, laterPatch, "0.6.0", "unpackaged", "9".repeat(50)}) {
            assertThat(createTopic(leader, version).getAll(HEADER)).containsExactly("accepted");
            assertThat(createTopic(follower, version).getAll(HEADER)).containsExactly("accepted");
        }
    }

    @Test
    void newerLibraryIsRefusedBeforeItsCallRuns() {
        for (ServerFixture node : new ServerFixture[] {leader, follower}) {
            assertThatCall(() -> createTopic(node, "100.10.0.dev0"))
                    .hasReason(Reason.UPGRADE_UNFINISHED)
                    .hasText(
                            "needs mq 100.10 or newer", leader.broker().status().version(), "upgrade all nodes");
        }
        assertThat(leader.queue()
                        .listTopics(ListTopicsRequest.getDefaultInstance())
                        .getTopicsList())
                .isEmpty();
    }

    /** Returns the response headers. */
    private static Metadata createTopic(ServerFixture node, String version) {
        Metadata request = new Metadata();
        request.put(HEADER, version);
        AtomicReference<Metadata> response = new AtomicReference<>();
        node.queue()
                .withInterceptors(
                        MetadataUtils.newAttachHeadersInterceptor(request),
                        MetadataUtils.newCaptureMetadataInterceptor(response, new AtomicReference<>()))
                .createTopic(CreateTopicRequest.newBuilder().setName("t").build());
        return response.get();
    }
}
