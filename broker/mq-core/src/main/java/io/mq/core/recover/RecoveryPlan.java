package io.mq.core.recover;

import io.mq.core.checkpoint.StateImageCodec;
import io.mq.core.error.StartupException;
import io.mq.core.error.StartupFailure;
import io.mq.core.state.table.StateImage;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Everything that a recovery writes. It is saved before the first change, because the files from which it was derived
 * are no longer in place after that. The encoding is a version number and the components in order.
 *
 * @param oldHistory the history that has the tiered segments
 * @param isProtected whether the node must not start without a sign-in setting
 * @param uploads the repaired segment files that replace lost tiered objects, by object name
 */
record RecoveryPlan(
        String report,
        long oldHistory,
        boolean isProtected,
        List<StateImage> images,
        FileChanges files,
        Map<String, Path> uploads) {

    /** Version 1 has no uploads. */
    private static final int VERSION = 2;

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
        out.writeInt(uploads.size());
        for (Map.Entry<String, Path> upload : uploads.entrySet()) {
            out.writeUTF(upload.getKey());
            out.writeUTF(upload.getValue().toString());
        }
    }

    static RecoveryPlan decode(DataInput in) throws IOException {
        int version = in.readInt();
        if (version < 1 || version > VERSION) {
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
        FileChanges files = FileChanges.decode(in);
        Map<String, Path> uploads = new TreeMap<>();
        for (int left = version == 1 ? 0 : in.readInt(); left > 0; left--) {
            uploads.put(in.readUTF(), Path.of(in.readUTF()));
        }
        return new RecoveryPlan(
                new String(text, StandardCharsets.UTF_8), oldHistory, isProtected, images, files, uploads);
    }
}
