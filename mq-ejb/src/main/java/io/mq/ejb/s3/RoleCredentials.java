package io.mq.ejb.s3;

import io.mq.core.config.ConfigText;
import io.mq.core.objectstore.S3Config.Keys;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.AwsSessionCredentials;
import software.amazon.awssdk.auth.credentials.ContainerCredentialsProvider;
import software.amazon.awssdk.core.SdkSystemSetting;
import software.amazon.awssdk.services.sts.StsClient;
import software.amazon.awssdk.services.sts.auth.StsAssumeRoleWithWebIdentityCredentialsProvider;
import software.amazon.awssdk.services.sts.model.AssumeRoleWithWebIdentityRequest;

/**
 * The temporary keys of a role, which the SDK caches and renews on the calling thread. Only the selected provider is
 * created, so a failure never falls back to profiles or instance metadata. Thread-safe.
 */
final class RoleCredentials {

    /** Keeps a failure to get the keys apart from a failure of the S3 server. */
    static final class UnavailableException extends RuntimeException {
        UnavailableException(String message, Throwable cause) {
            super(message, cause);
        }
    }

    private final AwsCredentialsProvider provider;

    /** The last web identity token, which an error of the server may quote. */
    private volatile String token = "";

    /** Uses the container agent that the {@code AWS_CONTAINER_*} variables name. */
    RoleCredentials() {
        this.provider = ContainerCredentialsProvider.builder().build();
    }

    /** Uses a web identity. The caller closes the client. */
    RoleCredentials(StsClient sts) {
        this.provider = StsAssumeRoleWithWebIdentityCredentialsProvider.builder()
                .stsClient(sts)
                .refreshRequest(this::newRequest)
                .build();
    }

    /** Reads the token for each renewal, because the platform rotates it. */
    private AssumeRoleWithWebIdentityRequest newRequest() {
        Path file = Path.of(SdkSystemSetting.AWS_WEB_IDENTITY_TOKEN_FILE.getStringValueOrThrow());
        try {
            token = ConfigText.decode(Files.readAllBytes(file)).strip();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return AssumeRoleWithWebIdentityRequest.builder()
                .roleArn(SdkSystemSetting.AWS_ROLE_ARN.getStringValueOrThrow())
                .roleSessionName(
                        SdkSystemSetting.AWS_ROLE_SESSION_NAME.getStringValue().orElse("mq"))
                .webIdentityToken(token)
                .build();
    }

    Keys resolve() {
        try {
            AwsCredentials found = provider.resolveCredentials();
            return new Keys(
                    found.accessKeyId(),
                    found.secretAccessKey(),
                    found instanceof AwsSessionCredentials session ? session.sessionToken() : "");
        } catch (RuntimeException e) {
            String problem = "the role's credentials are unavailable (%s)".formatted(e.getMessage());
            throw new UnavailableException(token.isEmpty() ? problem : problem.replace(token, "(hidden)"), e);
        }
    }
}
