package io.mq.core.delivery;

import io.mq.batch.Record;
import io.mq.core.message.topic.Expiry;
import java.nio.ByteBuffer;

/**
 * A fast check for whether an encoded record may have a TTL or expiry header, so that most records need not be decoded. The check
 * understands only the encoding that {@link io.mq.batch.RecordCodec} writes. To be safe, it returns true for a record
 * that is encoded differently.
 */
final class TtlHeader {

    private static final byte PAYLOAD = 0x12;
    private static final byte HEADER = 0x1A;
    private static final byte KEY = 0x32;
    private static final byte CREATE_TIME = 0x58;
    private static final byte NULL_PAYLOAD = 0x60;
    private static final byte RAW_HEADER = 0x6A;
    private static final byte NAME = 0x0A;

    /**
     * The maximum number of bits in a field length. Within a batch, a length is a varint of at most four bytes with
     * seven bits each.
     */
    private static final int LENGTH_BITS_MAX = 28;

    private TtlHeader() {}

    static boolean mayBeIn(ByteBuffer record) {
        int end = record.limit();
        for (int at = record.position(); at < end; ) {
            byte tag = record.get(at++);
            if (tag == CREATE_TIME || tag == NULL_PAYLOAD) {
                at = afterVarint(record, at);
                continue;
            }
            int length = 0;
            byte group = -1;
            for (int shift = 0; group < 0 && at < end && shift < LENGTH_BITS_MAX; shift += 7) {
                group = record.get(at++);
                length |= (group & 0x7F) << shift;
            }
            if (group < 0 || length > end - at) {
                return true;
            }
            if ((tag == HEADER || tag == RAW_HEADER) ? mayBeNamed(record, at, length) : tag != PAYLOAD && tag != KEY) {
                return true;
            }
            at += length;
        }
        return false;
    }

    private static int afterVarint(ByteBuffer record, int from) {
        int at = from;
        while (at < record.limit() && record.get(at) < 0) {
            at++;
        }
        return at + 1;
    }

    private static boolean mayBeNamed(ByteBuffer record, int at, int length) {
        if (length < 2 + Expiry.HEADER.length()) {
            return false;
        }
        byte nameLength = record.get(at + 1);
        return record.get(at) != NAME
                || nameLength < 0
                || (nameLength == Expiry.HEADER.length() && record.get(at + 4) == Expiry.HEADER.charAt(2))
                || (nameLength == Record.EXPIRES_HEADER.length()
                        && record.get(at + 4) == Record.EXPIRES_HEADER.charAt(2));
    }
}
