package io.mq.ejb.s3;

import io.mq.core.objectstore.NoSuchObjectException;
import io.mq.core.objectstore.ObjectKeys;
import io.mq.core.objectstore.ObjectStore;
import io.mq.core.objectstore.ObjectStore.Content;
import io.mq.core.objectstore.ObjectStoreException;
import io.mq.core.objectstore.S3Config;
import java.io.IOException;
import java.io.InputStream;
import java.util.Objects;
import java.util.function.Function;
import javax.net.ssl.SSLException;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Response;
import software.amazon.awssdk.services.s3.model.S3Exception;
import software.amazon.awssdk.services.s3.model.S3Object;
import software.amazon.awssdk.utils.Md5Utils;

/** Stores objects in an S3 bucket. Each upload is a single request, so a failed upload leaves no parts behind. */
final class S3ObjectStore implements ObjectStore {

    private final S3Config config;
    private final S3Connection connection;
    private final Retries retries;

    S3ObjectStore(S3Config config) {
        this.config = config;
        this.connection = new S3Connection(config);
        this.retries = new Retries(config.timeout());
    }

    @Override
    public String url() {
        return "s3://%s/%s".formatted(config.bucket(), config.prefix()).replaceFirst("/$", "");
    }

    @Override
    public void put(String key, long bytes, Content content) throws IOException {
        String name = name(key);
        // The server compares the digest before it stores the object, so damage in transit never replaces a sound one.
        String md5 = md5(content);
        Upload upload = new Upload(key, bytes, content);
        try (upload) {
            call(
                    "write",
                    key,
                    s3 -> s3.putObject(
                            put -> put.bucket(config.bucket())
                                    .key(name)
                                    .contentMD5(md5)
                                    .serverSideEncryption(config.encryption().orElse(null))
                                    .ssekmsKeyId(config.kmsKeyId().orElse(null)),
                            upload.body()));
        } catch (ObjectStoreException e) {
            upload.rethrowFailure();
            throw e;
        }
    }

    private static String md5(Content content) throws IOException {
        try (InputStream in = content.openForChecksum()) {
            return Md5Utils.md5AsBase64(in);
        }
    }

    @Override
    public InputStream get(String key) throws IOException {
        String name = name(key);
        Download.Request request = range -> callOnObject(
                "read",
                key,
                s3 -> s3.getObject(get -> get.bucket(config.bucket()).key(name).range(range)));
        return new Download(request.send(null), request, e -> failure("read", key, e));
    }

    @Override
    public void list(String prefix, Visitor visitor) throws IOException {
        String token = null;
        do {
            ListObjectsV2Response page = page(prefix, token);
            for (S3Object object : page.contents()) {
                // Some servers and tools represent folders as empty objects.
                if (!object.key().endsWith("/")) {
                    visitor.visit(object.key().substring(config.prefix().length()), object.size());
                }
            }
            token = page.isTruncated() ? page.nextContinuationToken() : null;
        } while (token != null);
    }

    private ListObjectsV2Response page(String prefix, String token) throws ObjectStoreException {
        ListObjectsV2Response page = call(
                "list",
                prefix + "*",
                s3 -> s3.listObjectsV2(list -> list.bucket(config.bucket())
                        .prefix(config.prefix() + prefix)
                        .continuationToken(token)));
        String next = page.nextContinuationToken();
        // The SDK parses any XML, such as a web page, as an empty listing.
        if (page.isTruncated() == null || (page.isTruncated() && (next == null || next.equals(token)))) {
            throw failure("list", prefix + "*", new IOException("the response is not a valid S3 listing"));
        }
        return page;
    }

    @Override
    public void copy(String sourceKey, String targetKey) throws IOException {
        String source = name(sourceKey);
        String target = name(targetKey);
        // A copy does not inherit the encryption of its source.
        callOnObject(
                "copy",
                sourceKey,
                s3 -> s3.copyObject(copy -> copy.sourceBucket(config.bucket())
                        .sourceKey(source)
                        .destinationBucket(config.bucket())
                        .destinationKey(target)
                        .serverSideEncryption(config.encryption().orElse(null))
                        .ssekmsKeyId(config.kmsKeyId().orElse(null))));
    }

    @Override
    public void delete(String key) throws IOException {
        String name = name(key);
        try {
            callOnObject(
                    "delete",
                    key,
                    s3 -> s3.deleteObject(
                            delete -> delete.bucket(config.bucket()).key(name)));
        } catch (NoSuchObjectException e) {
            // Unlike AWS, some servers report that the object is already gone.
        }
    }

    private String name(String key) throws ObjectStoreException {
        return config.prefix() + ObjectKeys.requireValid(key);
    }

    private <T> T call(String verb, String key, Function<S3Client, T> request) throws ObjectStoreException {
        try {
            return send(verb, key, request);
        } catch (RuntimeException e) {
            throw failure(verb, key, e);
        }
    }

    /**
     * Sends a request for an object that may be missing. AWS reports that as 403 if the permission to list is limited
     * to a prefix, and SeaweedFS reports the missing source of a copy as 400.
     */
    private <T> T callOnObject(String verb, String key, Function<S3Client, T> request) throws ObjectStoreException {
        try {
            return send(verb, key, request);
        } catch (RuntimeException e) {
            boolean isAmbiguous =
                    e instanceof S3Exception refusal && (refusal.statusCode() == 400 || refusal.statusCode() == 403);
            throw isAmbiguous && isProvenMissing(key) ? new NoSuchObjectException(this, key) : failure(verb, key, e);
        }
    }

    /** Only a successful listing is proof, because callers treat a missing object as lost. */
    private boolean isProvenMissing(String key) {
        try {
            ListObjectsV2Response page = page(key, null);
            return !page.isTruncated()
                    && page.contents().stream().map(S3Object::key).noneMatch((config.prefix() + key)::equals);
        } catch (ObjectStoreException e) {
            return false;
        }
    }

    private <T> T send(String verb, String key, Function<S3Client, T> request) throws ObjectStoreException {
        return retries.run(
                () -> request.apply(connection.client()),
                e -> failure(verb, key, e).getMessage());
    }

    /** Omits the cause, because its message is not redacted. */
    private ObjectStoreException failure(String verb, String key, Exception e) {
        String problem = Objects.toString(e.getMessage(), e.getClass().getSimpleName());
        String advice = e.getCause() instanceof SSLException
                ? "check mq.store.endpoint and mq.store.ca-file"
                : "check the server, the network and mq.store.endpoint";
        if (e instanceof RoleCredentials.UnavailableException) {
            advice = config.credentials() instanceof S3Config.WebIdentity
                    ? "check AWS_ROLE_ARN, AWS_WEB_IDENTITY_TOKEN_FILE, mq.store.sts-endpoint and the role's trust policy"
                    : "check the AWS_CONTAINER_* variables and the agent that they name";
        }
        if (e instanceof S3Exception refusal && refusal.awsErrorDetails() != null) {
            String code = Objects.toString(refusal.awsErrorDetails().errorCode(), "");
            // Status 404 alone may also mean a missing bucket or a wrong endpoint.
            if (code.equals("NoSuchKey")) {
                return new NoSuchObjectException(this, key);
            }
            problem = "HTTP %d %s %s"
                    .formatted(
                            refusal.statusCode(),
                            code,
                            Objects.toString(refusal.awsErrorDetails().errorMessage(), ""))
                    .replaceFirst("[. ]+$", "");
            advice = advice(refusal.statusCode(), code);
        }
        return new ObjectStoreException("cannot %s %s/%s at %s: %s; %s"
                .formatted(verb, url(), key, config.endpoint(), connection.redact(problem), advice));
    }

    private static String advice(int status, String code) {
        if (code.equals("NoSuchBucket")) {
            return "create the bucket or correct mq.store.url";
        }
        if (code.equals("InvalidObjectState")) {
            return "restore the object from its archive storage class, and remove the rule that archived it";
        }
        if (code.startsWith("KMS")) {
            return "check mq.store.kms-key-id, and the key's state and policy";
        }
        if (code.equals("BadDigest")) {
            return "the data changed on its way; check the network, any proxy and this machine's disk";
        }
        if (status == 401 || status == 403 || code.contains("Token")) {
            return "check the store's credentials, their permissions and this machine's clock";
        }
        return status >= 500 || status == 409 || status == 429
                ? "retry later, or check the server's log"
                : "check mq.store.endpoint, mq.store.region and mq.store.path-style";
    }

    @Override
    public void close() {
        retries.stop();
        connection.close();
    }
}
