package io.mq.core.objectstore;

import io.mq.core.config.Configuration;
import io.mq.core.config.StoreSettings;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The settings of an S3 store. Errors never quote a URL, because it may contain credentials.
 *
 * @param prefix precedes every key; empty, or ends in a slash
 * @param encryption the value of the header {@code x-amz-server-side-encryption}
 */
public record S3Config(
        String bucket,
        String prefix,
        URI endpoint,
        String region,
        boolean isPathStyle,
        Credentials credentials,
        Optional<String> encryption,
        Optional<String> kmsKeyId,
        Optional<Path> caFile,
        Duration timeout) {

    private static final Pattern URL = Pattern.compile("(?i)s3://(\\w[\\w.-]*)((?:/[^?#@\\p{Cntrl}]*)?)");

    /** Creates the store. Another module provides this service, so that the core does not depend on the AWS SDK. */
    public interface Provider {
        ObjectStore open(S3Config config);
    }

    /** Where the keys come from. */
    public sealed interface Credentials {}

    /** A file with keys, which may change. */
    public record KeyFile(Path path) implements Credentials {}

    /** A role whose keys the Security Token Service issues in exchange for the platform's token. */
    public record WebIdentity(URI stsEndpoint) implements Credentials {}

    /** A role whose keys the container platform's agent serves. */
    public record Container() implements Credentials {}

    /** S3 credentials. An absent value is an empty string. */
    public record Keys(String accessKey, String secretKey, String sessionToken) implements Credentials {

        public static final Keys NONE = new Keys("", "", "");

        /** Returns whether both keys are present, and the values that are sent in HTTP headers are valid there. */
        public boolean isValid() {
            return accessKey.matches("\\p{Graph}+") && !secretKey.isEmpty() && sessionToken.matches("\\p{Graph}*");
        }

        @Override
        public String toString() {
            return "(hidden)";
        }
    }

    public static boolean isSelected(Configuration configuration) {
        return configuration.get(StoreSettings.URL).regionMatches(true, 0, "s3:", 0, 3);
    }

    static S3Config from(Configuration configuration) {
        Matcher url = URL.matcher(configuration.get(StoreSettings.URL));
        if (!url.matches() || url.group(2).matches(".*/\\.\\.?(/.*)?")) {
            throw StoreConfig.invalid(
                    "mq.store.url must have the form s3://BUCKET or s3://BUCKET/PREFIX; set the server with mq.store.endpoint, and the keys with mq.store.credentials-file");
        }
        return new S3Config(
                url.group(1),
                (url.group(2) + "/").replaceAll("/+", "/").substring(1),
                parseEndpoint(
                        configuration.get(StoreSettings.ENDPOINT),
                        "an s3: store needs mq.store.endpoint (--store-endpoint), an http or https URL without credentials, such as https://s3.eu-west-1.amazonaws.com"),
                configuration.get(StoreSettings.REGION),
                configuration.get(StoreSettings.PATH_STYLE),
                readCredentials(configuration),
                switch (configuration.get(StoreSettings.SERVER_SIDE_ENCRYPTION)) {
                    case "sse-s3" -> Optional.of("AES256");
                    case "sse-kms" -> Optional.of("aws:kms");
                    default -> Optional.empty();
                },
                readKmsKeyId(configuration),
                configuration.get(StoreSettings.CA_FILE),
                configuration.get(StoreSettings.TIMEOUT));
    }

    private static URI parseEndpoint(String text, String expected) {
        if (!text.matches("https?://[^/@?#][^@?#]*")) {
            throw StoreConfig.invalid(expected);
        }
        try {
            return new URI(text).parseServerAuthority();
        } catch (URISyntaxException e) {
            throw StoreConfig.invalid("%s (%s)".formatted(expected, e.getReason()));
        }
    }

    private static Optional<String> readKmsKeyId(Configuration configuration) {
        String id = configuration.get(StoreSettings.KMS_KEY_ID);
        if (id.isEmpty()) {
            return Optional.empty();
        }
        if (!id.matches("\\p{Graph}+")
                || !configuration.get(StoreSettings.SERVER_SIDE_ENCRYPTION).equals("sse-kms")) {
            throw StoreConfig.invalid(
                    "mq.store.kms-key-id must have no spaces, and needs mq.store.server-side-encryption=sse-kms");
        }
        return Optional.of(id);
    }

    private static Credentials readCredentials(Configuration configuration) {
        Keys keys = new Keys(
                configuration.get(StoreSettings.ACCESS_KEY),
                configuration.get(StoreSettings.SECRET_KEY),
                configuration.get(StoreSettings.SESSION_TOKEN));
        Optional<Path> file = configuration.get(StoreSettings.CREDENTIALS_FILE);
        String source = configuration.get(StoreSettings.CREDENTIALS_SOURCE);
        if (source.equals("keys")) {
            if (file.isPresent() ? !keys.equals(Keys.NONE) : !keys.isValid()) {
                throw StoreConfig.invalid(
                        "an s3: store needs either mq.store.credentials-file, or mq.store.access-key and mq.store.secret-key without spaces; to use the role of a pod or container, set mq.store.credentials-source");
            }
            return file.isPresent() ? new KeyFile(file.get()) : keys;
        }
        if (file.isPresent() || !keys.equals(Keys.NONE)) {
            throw StoreConfig.invalid(
                    "mq.store.credentials-source=%s cannot be combined with keys or mq.store.credentials-file; remove one of them"
                            .formatted(source));
        }
        return source.equals("container")
                ? new Container()
                : new WebIdentity(
                        parseEndpoint(
                                configuration.get(StoreSettings.STS_ENDPOINT),
                                "web-identity needs mq.store.sts-endpoint, an http or https URL without credentials, such as https://sts.eu-west-1.amazonaws.com"));
    }

    ObjectStore open() {
        return ServiceLoader.load(Provider.class)
                .findFirst()
                .orElseThrow(() -> StoreConfig.invalid("this program has no S3 client; use the mq server's jar"))
                .open(this);
    }
}
