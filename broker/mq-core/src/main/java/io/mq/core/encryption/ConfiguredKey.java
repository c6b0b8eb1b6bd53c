package io.mq.core.encryption;

/**
 * A master key as configured on this node.
 *
 * @param line the key's one-based position in the key file or key list
 * @param isSpare whether the key is held in reserve. Shredding a topic retires the current master key, and switches to
 *     a spare key.
 */
public record ConfiguredKey(MasterKey key, int line, boolean isSpare) {}
