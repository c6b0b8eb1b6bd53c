package io.mq.core.broker.encryption;

import java.util.List;
import java.util.OptionalLong;
import java.util.function.Supplier;

/**
 * The status of encryption at rest on this node.
 *
 * @param isComplete whether all shards encrypt new messages
 * @param isReadable whether this node has the master keys that the shards use
 * @param plainBytesSource called only on demand, because it may visit every offset, while peers and probes poll the rest
 * @param formerKeys the number of topic keys that are still wrapped by a previous master key
 * @param problems descriptions of current problems, for the operator
 */
public record EncryptionStatus(
        boolean isComplete,
        boolean isReadable,
        Supplier<OptionalLong> plainBytesSource,
        long formerKeys,
        List<String> problems) {

    /** Returns the size of older data that is not encrypted yet, or empty until it has been measured. */
    public OptionalLong plainBytes() {
        return plainBytesSource.get();
    }
}
