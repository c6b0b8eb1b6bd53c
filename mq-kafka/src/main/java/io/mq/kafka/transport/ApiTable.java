package io.mq.kafka.transport;

import io.mq.kafka.api.Api;
import io.mq.kafka.api.Call;
import io.mq.kafka.api.UnsupportedUses;
import io.mq.kafka.auth.Login;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.ApiVersionsResponseData.ApiVersion;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/** The requests that a listener serves, including those that set up a connection. Thread-safe. */
final class ApiTable {

    private final Map<ApiKeys, Api<?>> apis = new EnumMap<>(ApiKeys.class);
    private final UnsupportedUses unsupported = new UnsupportedUses();

    ApiTable(List<Api<?>> served) {
        served.forEach(this::add);
        add(Api.of(ApiKeys.API_VERSIONS, 4, ApiVersionsRequestData.class, (call, request) -> {
            Login.of(call).identify(call, request.clientSoftwareName(), request.clientSoftwareVersion());
            return CompletableFuture.completedFuture(versions());
        }));
        add(Api.of(
                ApiKeys.SASL_HANDSHAKE,
                1,
                SaslHandshakeRequestData.class,
                (call, request) -> Login.of(call).handshake(call, request)));
        add(Api.of(
                ApiKeys.SASL_AUTHENTICATE,
                2,
                SaslAuthenticateRequestData.class,
                (call, request) -> Login.of(call).authenticate(call, request)));
    }

    private void add(Api<?> api) {
        if (apis.put(api.key(), api) != null) {
            throw new IllegalArgumentException(api.key() + " has two handlers");
        }
    }

    static boolean needsSession(ApiKeys key) {
        return key != ApiKeys.API_VERSIONS && key != ApiKeys.SASL_HANDSHAKE && key != ApiKeys.SASL_AUTHENTICATE;
    }

    /** A client starts with its newest version of ApiVersions, and expects an error that it can read as version 0. */
    boolean isNewerApiVersions(short id, short version) {
        return id == ApiKeys.API_VERSIONS.id
                && version > apis.get(ApiKeys.API_VERSIONS).versionMax();
    }

    ApiVersionsResponseData unsupportedVersion() {
        return versions().setErrorCode(Errors.UNSUPPORTED_VERSION.code());
    }

    /** Returns empty if the request or its version is not served. */
    Optional<Api<?>> find(short id, short version) {
        return find(id).filter(api -> api.serves(version));
    }

    private Optional<Api<?>> find(short id) {
        return Optional.ofNullable(ApiKeys.hasId(id) ? apis.get(ApiKeys.forId(id)) : null);
    }

    void logNotServed(Call call, short id) {
        String name = ApiKeys.hasId(id) ? ApiKeys.forId(id).name : "request " + id;
        String cause = find(id).map(api -> "mq serves versions %d to %d; %s"
                        .formatted(
                                api.versionMin(),
                                api.versionMax(),
                                call.version() < api.versionMin()
                                        ? "upgrade the client, or configure it for a newer Kafka"
                                        : "configure the client for an older Kafka"))
                .orElse("mq does not serve that request; turn off the feature that needs it");
        unsupported.log(call, "sent %s version %d, but %s".formatted(name, call.version(), cause));
    }

    private ApiVersionsResponseData versions() {
        ApiVersionsResponseData response = new ApiVersionsResponseData();
        for (Api<?> api : apis.values()) {
            // Older releases of librdkafka compress only if the broker offers version 0 of Produce.
            short versionMin = api.key() == ApiKeys.PRODUCE ? 0 : api.versionMin();
            response.apiKeys()
                    .add(new ApiVersion()
                            .setApiKey(api.key().id)
                            .setMinVersion(versionMin)
                            .setMaxVersion(api.versionMax()));
        }
        return response;
    }
}
