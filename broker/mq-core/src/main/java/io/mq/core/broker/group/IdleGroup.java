package io.mq.core.broker.group;

import io.mq.core.message.Packer;
import io.mq.core.message.Unpacker;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;

/**
 * A group that matches a {@link PruneRequest}.
 *
 * @param keptBecause the label of its {@link GroupProtection}; empty if it was deleted, or would be without the dry run
 */
public record IdleGroup(String group, Duration idle, String keptBecause) {

    public boolean isKept() {
        return !keptBecause.isEmpty();
    }

    public static byte[] encode(List<IdleGroup> groups) {
        return Packer.pack(out -> out.addAll(
                        groups,
                        each -> out.add(each.group).add(each.idle.toMillis()).add(each.keptBecause)))
                .array();
    }

    public static List<IdleGroup> decode(byte[] bytes) {
        Unpacker in = new Unpacker(ByteBuffer.wrap(bytes));
        return in.nextList(() -> new IdleGroup(in.nextText(), Duration.ofMillis(in.nextLong()), in.nextText()));
    }
}
