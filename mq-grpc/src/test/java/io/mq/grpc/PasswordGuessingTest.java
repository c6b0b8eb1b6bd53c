package io.mq.grpc;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.Status.Code;
import io.grpc.stub.MetadataUtils;
import io.mq.core.access.TestPasswords;
import io.mq.core.access.User;
import io.mq.core.command.access.PutAccessEntryCommand.Expected;
import io.mq.grpc.auth.AuthInterceptor;
import io.mq.proto.AdminServiceGrpc;
import io.mq.proto.PingRequest;
import java.util.Base64;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class PasswordGuessingTest {

    @RegisterExtension
    private final ServerFixture server = ServerFixture.with("mq.access.sign-in=required");

    private static Code ping(ManagedChannel channel, String password) {
        Metadata headers = new Metadata();
        headers.put(
                AuthInterceptor.AUTHORIZATION,
                "Basic " + Base64.getEncoder().encodeToString(("shop:" + password).getBytes(UTF_8)));
        Throwable failure = catchThrowable(() -> AdminServiceGrpc.newBlockingStub(channel)
                .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers))
                .ping(PingRequest.getDefaultInstance()));
        return failure == null ? Code.OK : Status.fromThrowable(failure).getCode();
    }

    @Test
    void openConnectionWorksWhileItsAddressIsThrottled() {
        User shop = new User("shop", Optional.of(TestPasswords.hash("right")), Set.of("viewer"), "");
        server.broker().accessEntries().put(shop.toEntry(), Expected.ANYTHING).join();
        assertThat(ping(server.channel(), "right")).isEqualTo(Code.OK);
        ManagedChannel guesser = server.newChannel();

        // The sixth failure starts the throttle.
        for (int i = 0; i < 6; i++) {
            assertThat(ping(guesser, "guess" + i)).isEqualTo(Code.UNAUTHENTICATED);
        }

        assertThat(ping(server.channel(), "right")).isEqualTo(Code.OK);
    }
}
