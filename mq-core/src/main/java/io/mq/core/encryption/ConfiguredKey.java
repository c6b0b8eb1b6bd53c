package io.mq.core.encryption;

/**
 * A master key as configured on this node.
 *
 * @param line the key's one-based position in the key file or key list
 * @param isSpare whether the key is held in reserve until a topic is shredded
 */
public record ConfiguredKey(MasterKey key, int line, boolean isSpare) {}
