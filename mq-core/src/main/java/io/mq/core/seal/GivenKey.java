package io.mq.core.seal;

/**
 * A master key as the operator has given it to this node.
 *
 * @param line where it stands in the file or list of keys, from 1
 * @param isSpare whether it is set aside until a topic is shredded
 */
public record GivenKey(MasterKey key, int line, boolean isSpare) {}
