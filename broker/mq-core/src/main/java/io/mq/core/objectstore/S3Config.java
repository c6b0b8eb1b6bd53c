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
 * @param keys the credentials, unless there is a {@code credentialsFile}
 */
public record S3Config(
        String bucket,
        String prefix,
        URI endpoint,
        String region,
        boolean isPathStyle,
        Keys keys,
        Optional<Path> credentialsFile,
        Optional<Path> caFile,
        Duration timeout) {

    private static final Pattern URL = Pattern.compile("(?i)s3://(\\w[\\w.-]*)((?:/[^?#@\\p{Cntrl}]*)?)");

    /** Creates the store. Another module provides this service, so that the core does not depend on the AWS SDK. */
    public interface Provider {
        ObjectStore open(S3Config config);
    }

    /** S3 credentials. An absent value is an empty string. */
    public record Keys(String accessKey, String secretKey, String sessionToken) {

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
                parseEndpoint(configuration.get(StoreSettings.ENDPOINT)),
                configuration.get(StoreSettings.REGION),
                configuration.get(StoreSettings.PATH_STYLE),
                readKeys(configuration),
                configuration.get(StoreSettings.CREDENTIALS_FILE),
                configuration.get(StoreSettings.CA_FILE),
                configuration.get(StoreSettings.TIMEOUT));
    }

    private static URI parseEndpoint(String text) {
        String expected =
                "an s3: store needs mq.store.endpoint (--store-endpoint), an http or https URL without credentials, such as https://s3.eu-west-1.amazonaws.com";
        if (!text.matches("https?://[^/@?#][^@?#]*")) {
            throw StoreConfig.invalid(expected);
        }
        try {
            return new URI(text).parseServerAuthority();
        } catch (URISyntaxException e) {
            throw StoreConfig.invalid("%s (%s)".formatted(expected, e.getReason()));
        }
    }

    private static Keys readKeys(Configuration configuration) {
        Keys keys = new Keys(
                configuration.get(StoreSettings.ACCESS_KEY),
                configuration.get(StoreSettings.SECRET_KEY),
                configuration.get(StoreSettings.SESSION_TOKEN));
        boolean hasFile = configuration.get(StoreSettings.CREDENTIALS_FILE).isPresent();
        if (hasFile ? !keys.equals(new Keys("", "", "")) : !keys.isValid()) {
            throw StoreConfig.invalid(
                    "an s3: store needs either mq.store.credentials-file, or mq.store.access-key and mq.store.secret-key without spaces; mq does not read AWS_* variables, profiles or instance roles");
        }
        return keys;
    }

    ObjectStore open() {
        return ServiceLoader.load(Provider.class)
                .findFirst()
                .orElseThrow(() -> StoreConfig.invalid("this program has no S3 client; use the mq server's jar"))
                .open(this);
    }
}
