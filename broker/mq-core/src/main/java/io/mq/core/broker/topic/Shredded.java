package io.mq.core.broker.topic;

import java.util.List;

/**
 * The result of shredding a topic, including the master keys that the operator must now destroy.
 *
 * @param masterKey the name of the new master key, which cannot decrypt any copy of the shredded topic
 * @param destroy the master keys that can decrypt old copies of the topic
 * @param isComplete whether the keys of all other topics have been rewrapped with the new master key. If false, the
 *     nodes still need the keys in {@code destroy}
 */
public record Shredded(String topic, String masterKey, List<RetiredKey> destroy, boolean isComplete) {

    /**
     * A master key that the operator must destroy.
     *
     * @param line the key's position, counted from 1, in the key file or key list that the responding node read at
     *     startup
     */
    public record RetiredKey(String name, int line) {}
}
