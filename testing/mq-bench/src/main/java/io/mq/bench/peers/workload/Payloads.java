package io.mq.bench.peers.workload;

import java.nio.ByteBuffer;
import java.util.Random;

/** Creates incompressible random payloads. */
final class Payloads {

    private static final long SEED = 20_240_607;

    private Payloads() {}

    /** @param bytes the payload size, at least 8 */
    static byte[] random(int bytes) {
        byte[] payload = new byte[bytes];
        new Random(SEED).nextBytes(payload);
        return payload;
    }

    /** Returns a copy of the payload with its first 8 bytes replaced by {@code head}. */
    static byte[] withHead(byte[] payload, long head) {
        byte[] copy = payload.clone();
        ByteBuffer.wrap(copy).putLong(0, head);
        return copy;
    }
}
