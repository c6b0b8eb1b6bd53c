package io.mq.grpc;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.Status.Code;
import io.grpc.stub.MetadataUtils;
import io.mq.grpc.auth.AuthInterceptor;
import io.mq.proto.AdminServiceGrpc;
import io.mq.proto.PingRequest;
import java.util.Base64;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("slow")
class TrustedProxyTest {

    @RegisterExtension
    private final ServerFixture server =
            ServerFixture.with("mq.access.sign-in=required", "mq.access.trusted-proxies=127.0.0.1, ::1");

    private Code guess(String client, int number) {
        Metadata headers = new Metadata();
        headers.put(
                AuthInterceptor.AUTHORIZATION,
                "Basic " + Base64.getEncoder().encodeToString(("user:guess" + number).getBytes(UTF_8)));
        headers.put(Metadata.Key.of("x-forwarded-for", Metadata.ASCII_STRING_MARSHALLER), client);
        return Status.fromThrowable(catchThrowable(() -> AdminServiceGrpc.newBlockingStub(server.channel())
                        .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers))
                        .ping(PingRequest.getDefaultInstance())))
                .getCode();
    }

    @Test
    void wrongPasswordsDelayOnlyTheClientThatSentThem() {
        int failedLogins = 0;
        while (guess("203.0.113.7", failedLogins) == Code.UNAUTHENTICATED) {
            assertThat(++failedLogins).isLessThan(20);
        }

        assertThat(guess("203.0.113.8", failedLogins)).isEqualTo(Code.UNAUTHENTICATED);
    }
}
