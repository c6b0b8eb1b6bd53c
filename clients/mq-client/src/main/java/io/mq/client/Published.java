package io.mq.client;

import java.util.Optional;

/**
 * The result of a successful send.
 *
 * @param partition the partition in which the message is stored
 * @param offset the message's offset in that partition
 * @param durability the durability that the message had reached when it was acknowledged; empty for a duplicate
 * @param duplicate true if an earlier attempt had already stored the message but the server's response was lost, or
 *     if the message repeats a deduplication id. The message is still stored only once.
 */
public record Published(int partition, long offset, Optional<Durability> durability, boolean duplicate) {}
