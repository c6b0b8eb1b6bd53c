package io.mq.core.broker.recover;

import io.mq.core.error.StartupException;
import io.mq.core.error.StartupFailure;
import io.mq.core.state.StateImage;
import io.mq.core.state.StateImageCodec;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * Everything that a recovery writes. It is saved before the first change, because the files from which it was derived
 * are no longer in place after that. The encoding is a version number and the components in order.
 *
 * @param oldHistory the history that has the tiered segments
 * @param isProtected whether the node must not start without a sign-in setting
 */
record RecoveryPlan(String report, long oldHistory, boolean isProtected, List<StateImage> images, FileChanges files) {

    private static final int VERSION = 1;

    void encode(DataOutput out) throws IOException {
        out.writeInt(VERSION);
        byte[] text = report.getBytes(StandardCharsets.UTF_8);
        out.writeInt(text.length);
        out.write(text);
        out.writeLong(oldHistory);
        out.writeBoolean(isProtected);
        out.writeInt(images.size());
        for (StateImage image : images) {
            StateImageCodec.encode(image, out);
        }
        files.encode(out);
    }

    static RecoveryPlan decode(DataInput in) throws IOException {
        if (in.readInt() != VERSION) {
            throw new StartupException(
                    StartupFailure.NEWER_DATA_FORMAT,
                    "another version of mq began this recovery; finish it with that version");
        }
        byte[] text = new byte[in.readInt()];
        in.readFully(text);
        long oldHistory = in.readLong();
        boolean isProtected = in.readBoolean();
        List<StateImage> images = new ArrayList<>();
        for (int left = in.readInt(); left > 0; left--) {
            images.add(StateImageCodec.decode(in));
        }
        return new RecoveryPlan(
                new String(text, StandardCharsets.UTF_8), oldHistory, isProtected, images, FileChanges.decode(in));
    }
}
