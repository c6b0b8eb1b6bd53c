package io.mq.core.broker.topic;

import java.util.List;

/**
 * The result of shredding a topic, including the master keys that the operator must now destroy.
 *
 * @param masterKey the name of the master key now in use, which has never wrapped the topic's keys
 * @param destroy the master keys that can decrypt old copies of the topic
 * @param isComplete whether the keys of all other topics have been rewrapped; until then, the nodes still need the keys
 *     in {@code destroy}
 */
public record Shredded(String topic, String masterKey, List<RetiredKey> destroy, boolean isComplete) {

    /**
     * @param line the key's one-based position in the responding node's key file or key list, as read at that node's
     *     startup
     */
    public record RetiredKey(String name, int line) {}
}
