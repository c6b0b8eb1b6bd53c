package io.mq.core.checkpoint;

import io.mq.core.storage.segment.SegmentVersion;

/**
 * One file of a snapshot.
 *
 * @param name the file's relative path, with {@code /} as the separator
 */
public record SnapshotPiece(String name, long bytes) {

    /**
     * The name of the piece that holds the state image. All other pieces are segments, named
     * {@code topic-id/partition/offset.log}.
     */
    static final String IMAGE = "image";

    /**
     * The pattern for segment paths. A topic directory must end in a hyphen and the topic id, so it cannot be
     * {@code ..} and lead out of the snapshot directory.
     */
    private static final String SEGMENT =
            "[A-Za-z0-9._-]{1,244}-[0-9]{1,10}/[0-9]{1,10}(\\.[0-9]{1,2})?/" + SegmentVersion.STEM + "\\.log";

    /**
     * @throws IllegalArgumentException if the name is not a valid piece name, such as a path outside the snapshot
     *     directory
     */
    public SnapshotPiece {
        if (!name.equals(IMAGE) && !name.matches(SEGMENT)) {
            throw new IllegalArgumentException("'%s' is not part of a snapshot".formatted(name));
        }
        if (bytes < 0) {
            throw new IllegalArgumentException("%s cannot have %d bytes".formatted(name, bytes));
        }
    }

    boolean isImage() {
        return name.equals(IMAGE);
    }
}
