package io.mq.core.encryption;

/**
 * A master key as configured on this node.
 *
 * @param line the key's one-based position in the key file or key list
 * @param isSpare whether the key stays unused until shredding a topic requires a new master key
 */
public record ConfiguredKey(MasterKey key, int line, boolean isSpare) {}
