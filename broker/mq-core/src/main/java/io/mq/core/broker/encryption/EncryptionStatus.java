package io.mq.core.broker.encryption;

import java.util.List;
import java.util.OptionalLong;

/**
 * The status of encryption at rest on this node.
 *
 * @param isComplete whether all shards encrypt new messages
 * @param isReadable whether this node has the master keys that the shards use
 * @param plainBytes the size of older data that is not encrypted yet; empty until it has been measured
 * @param formerKeys the number of topic keys that are still wrapped by a previous master key
 * @param problems descriptions of current problems, for the operator
 */
public record EncryptionStatus(
        boolean isComplete, boolean isReadable, OptionalLong plainBytes, long formerKeys, List<String> problems) {}
