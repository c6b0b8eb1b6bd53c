package io.mq.core.broker;

import java.util.List;

/**
 * What is left for the operator to do when a topic has been shredded.
 *
 * @param masterKey the name of the master key that is in use now, which has never wrapped the topic's keys
 * @param destroy the master keys that open older copies of the topic
 * @param isComplete whether all other topics' keys are wrapped anew; until then, nodes need the keys of {@code destroy}
 */
public record Shredded(String topic, String masterKey, List<RetiredKey> destroy, boolean isComplete) {

    /** @param line in the answering node's file or list of keys as it was at that node's start, from 1 */
    public record RetiredKey(String name, int line) {}
}
