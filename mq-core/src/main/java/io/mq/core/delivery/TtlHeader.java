package io.mq.core.delivery;

import io.mq.core.message.Expiry;
import java.nio.ByteBuffer;

/**
 * Tells from a few bytes that a record has no time to live of its own, so that it need not be decoded. Whatever is not
 * laid out as {@link io.mq.batch.RecordCodec} writes it may have one.
 */
final class TtlHeader {

    private static final byte PAYLOAD = 0x12;
    private static final byte HEADER = 0x1A;
    private static final byte KEY = 0x32;
    private static final byte NAME = 0x0A;

    /** A length in a batch has at most four groups of seven bits. */
    private static final int LENGTH_BITS_MAX = 28;

    private TtlHeader() {}

    static boolean mayBeIn(ByteBuffer record) {
        int end = record.limit();
        for (int at = record.position(); at < end; ) {
            byte tag = record.get(at++);
            int length = 0;
            byte group = -1;
            for (int shift = 0; group < 0 && at < end && shift < LENGTH_BITS_MAX; shift += 7) {
                group = record.get(at++);
                length |= (group & 0x7F) << shift;
            }
            if (group < 0 || length > end - at) {
                return true;
            }
            if (tag == HEADER ? mayBeNamed(record, at, length) : tag != PAYLOAD && tag != KEY) {
                return true;
            }
            at += length;
        }
        return false;
    }

    private static boolean mayBeNamed(ByteBuffer record, int at, int length) {
        if (length < 2 + Expiry.HEADER.length()) {
            return false;
        }
        byte nameLength = record.get(at + 1);
        return record.get(at) != NAME
                || nameLength < 0
                || (nameLength == Expiry.HEADER.length() && record.get(at + 4) == Expiry.HEADER.charAt(2));
    }
}
