package io.mq.kafka;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mq.core.access.AccessEntry;
import io.mq.core.access.AccessToken;
import io.mq.core.access.Permission;
import io.mq.core.access.TestPasswords;
import io.mq.core.access.User;
import io.mq.core.command.access.PutAccessEntryCommand.Expected;
import java.time.Instant;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslAuthenticateResponseData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;

/** Creates users and tokens, and signs connections in with them. */
public final class TestUsers {

    public static final String PASSWORD = "right";

    private TestUsers() {}

    public static void put(TestKafka kafka, AccessEntry entry) {
        kafka.broker().accessEntries().put(entry, Expected.ANYTHING).join();
    }

    /** Adds a user whose password is {@link #PASSWORD}. */
    public static void addUser(TestKafka kafka, String name, String... roles) {
        put(kafka, new User(name, Optional.of(TestPasswords.hash(PASSWORD)), Set.of(roles), "").toEntry());
    }

    /** @param limits permissions such as {@code describe cluster} */
    public static AccessEntry addToken(TestKafka kafka, String secret, String owner, String... limits) {
        AccessEntry token = AccessToken.of(
                        secret,
                        owner,
                        secret,
                        Instant.EPOCH,
                        Optional.empty(),
                        Stream.of(limits).map(Permission::parse).toList())
                .toEntry();
        put(kafka, token);
        return token;
    }

    public static SaslAuthenticateResponseData plain(RawClient client, String user, String password) {
        return sasl(client, "PLAIN", "\0" + user + "\0" + password);
    }

    public static SaslAuthenticateResponseData bearer(RawClient client, String token) {
        return sasl(client, "OAUTHBEARER", "n,,\1auth=Bearer " + token + "\1\1");
    }

    public static SaslAuthenticateResponseData sasl(RawClient client, String mechanism, String message) {
        client.call(new SaslHandshakeRequestData().setMechanism(mechanism), 1);
        return client.call(new SaslAuthenticateRequestData().setAuthBytes(message.getBytes(UTF_8)), 2);
    }
}
