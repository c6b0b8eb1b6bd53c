package io.mq.kafka.transport;

import io.mq.core.memory.MemoryAccount;
import java.nio.ByteBuffer;
import org.apache.kafka.common.protocol.ApiKeys;

/** The bytes of one request, without the size prefix, and their charge to the memory budget. Used by one thread at a time. */
final class Frame {

    private final MemoryAccount account;
    private final int sentBytes;
    private ByteBuffer bytes;
    private long chargedBytes;

    /**
     * Takes over a charge of {@code size} bytes to the account.
     *
     * @param sentBytes more than {@code size} if the frame gets an {@link OversizedProduce}
     */
    Frame(int size, int sentBytes, MemoryAccount account) {
        this.sentBytes = sentBytes;
        this.account = account;
        this.chargedBytes = size;
        this.bytes = ByteBuffer.allocate(size);
    }

    ByteBuffer bytes() {
        return bytes;
    }

    int sentBytes() {
        return sentBytes;
    }

    boolean isProduce() {
        return bytes.limit() >= Short.BYTES && bytes.getShort(0) == ApiKeys.PRODUCE.id;
    }

    void growCharge(long totalBytes) {
        account.charge(totalBytes - chargedBytes);
        chargedBytes = totalBytes;
    }

    /** Idempotent. */
    void release() {
        account.release(chargedBytes);
        chargedBytes = 0;
        bytes = null;
    }
}
