package io.mq.core.broker.transaction;

import io.mq.core.message.Bounds;
import java.nio.charset.StandardCharsets;
import java.util.UUID;

/** The id that a client gives to a transaction, so that the request takes effect at most once. */
public record RequestId(long transactor, long sequence) {

    public RequestId {
        if (transactor == 0) {
            throw Bounds.invalid("transactor_id", "must be a random number other than 0");
        }
        if (sequence < 1) {
            throw Bounds.invalid("sequence", "must be at least 1, found " + sequence);
        }
    }

    /**
     * Returns the id under which the shards know this request. It is a hash that includes the user's name, so that a
     * user cannot abort another user's transactions.
     */
    RequestId scopedTo(String user) {
        UUID hash = UUID.nameUUIDFromBytes((transactor + "/" + user).getBytes(StandardCharsets.UTF_8));
        long scoped = hash.getMostSignificantBits() ^ hash.getLeastSignificantBits();
        return new RequestId(scoped == 0 ? 1 : scoped, sequence);
    }
}
