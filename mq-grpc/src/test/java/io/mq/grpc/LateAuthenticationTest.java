package io.mq.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Metadata;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.stub.MetadataUtils;
import io.mq.core.access.AccessEntry;
import io.mq.core.access.AccessToken;
import io.mq.core.access.User;
import io.mq.core.command.access.PutAccessEntryCommand.Expected;
import io.mq.core.message.topic.TopicConfig;
import io.mq.grpc.auth.AuthInterceptor;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A call that waits for its authentication starts in a later task, where gRPC delivers requested messages at once. */
class LateAuthenticationTest {

    private final SwitchedLeadership leadership = new SwitchedLeadership();

    @RegisterExtension
    final ServerFixture node = ServerFixture.with("mq.access.sign-in=required").ledBy(leadership);

    @Test
    void callIsServedIfTheNodeBecomesLeaderDuringItsAuthentication() throws Exception {
        leadership.thisNodeLeads();
        node.broker().topics().create("t", 1, TopicConfig.DEFAULTS).join();
        put(new User("admin", Optional.empty(), Set.of("admin"), "").toEntry());
        AccessEntry token = AccessToken.of("mq_new", "admin", "new", Instant.EPOCH, Optional.empty(), List.of())
                .toEntry();
        leadership.leads("other", node.address());
        CompletableFuture<Void> caughtUp = new CompletableFuture<>();
        node.broker().refusals().deferUntil(caughtUp);
        Metadata headers = new Metadata();
        headers.put(AuthInterceptor.AUTHORIZATION, "Bearer mq_new");
        roundTrip();

        var published = node.futures()
                .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers))
                .publish(Requests.message("t", "hello").build());
        roundTrip();
        leadership.thisNodeLeads();
        put(token);
        caughtUp.complete(null);

        assertThat(published.get().getOffset()).isZero();
    }

    /** Returns once the channel is connected and the server has received its earlier calls. */
    private void roundTrip() {
        var _ = HealthGrpc.newBlockingStub(node.channel()).check(HealthCheckRequest.getDefaultInstance());
    }

    private void put(AccessEntry entry) {
        node.broker().accessEntries().put(entry, Expected.ANYTHING).join();
    }
}
