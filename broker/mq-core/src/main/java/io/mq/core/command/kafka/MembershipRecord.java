package io.mq.core.command.kafka;

import io.mq.core.message.Packer;
import io.mq.core.message.Unpacker;
import java.nio.ByteBuffer;

/**
 * A record in which Kafka's group coordinator keeps members and assignments. The broker does not read its content.
 *
 * @param key replaces the record with the same key; at most 64 ASCII characters
 * @param position orders the records when a new coordinator replays them
 * @param content empty to delete the record; never modified
 */
public record MembershipRecord(String key, long position, ByteBuffer content) {

    void pack(Packer out) {
        out.add(key).add(position).add(content);
    }

    static MembershipRecord unpack(Unpacker in) {
        return new MembershipRecord(in.nextText(), in.nextLong(), ByteBuffer.wrap(in.nextBytes()));
    }
}
