package io.mq.core.session;

import io.mq.core.error.BrokerException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Somebody else who knows users: what the application server or a single sign-on has of them. */
public interface OtherUsers {

    /** Knows nobody. */
    OtherUsers NONE = new OtherUsers() {

        @Override
        public Optional<Identity> find(String user, char[] password) {
            return Optional.empty();
        }

        @Override
        public CompletableFuture<Identity> verify(String token) {
            throw Authorization.unknownToken();
        }
    };

    /** Of a user that mq does not know; empty where the password is wrong, or nobody knows them. May block, and may throw if the store fails. */
    Optional<Identity> find(String user, char[] password);

    /**
     * Of whoever comes with a token that is not mq's own; does not wait. A refusal is thrown, or fails the future.
     *
     * @throws BrokerException {@link io.mq.core.error.Reason#UNAUTHENTICATED}, saying why it is not taken
     */
    CompletableFuture<Identity> verify(String token);
}
