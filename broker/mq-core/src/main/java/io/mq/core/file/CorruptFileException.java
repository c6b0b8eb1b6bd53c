package io.mq.core.file;

import java.io.IOException;
import java.nio.file.Path;

/**
 * Thrown when stored data is corrupt. The message gives the file, the position, the expected and actual values, and
 * advice for the operator.
 */
public final class CorruptFileException extends IOException {

    /** The advice to the operator when corruption prevents a node from starting. */
    public static final String ADVICE =
            "in a cluster with a healthy majority, start this node with an empty data directory; otherwise stop it and run 'mq recover --data-dir DIR --dry-run' to see what can be saved";

    private final transient Path file;
    private final long position;
    private final String finding;
    private final String place;
    private final boolean isKnownGap;

    public CorruptFileException(Path file, long position, String damage) {
        this("@%d: %s".formatted(position, damage), file, position);
    }

    /** Creates an exception for corruption that a library reports without a file position. */
    public CorruptFileException(Path path, String damage, Throwable cause) {
        this(": " + damage, path, 0);
        initCause(cause);
    }

    private CorruptFileException(String place, Path file, long position) {
        super("%s%s; run 'mq inspect --data-dir DIR' to see the extent of the damage; %s"
                .formatted(file, place, ADVICE));
        this.file = file;
        this.position = position;
        this.finding = file + place;
        this.place = place;
        this.isKnownGap = false;
    }

    private CorruptFileException(String gap, Path log) {
        super(gap);
        this.file = log;
        this.position = 0;
        this.finding = gap;
        this.place = gap;
        this.isKnownGap = true;
    }

    /** Creates the exception for a read of an offset that a recovery or restore has declared lost. */
    public static CorruptFileException ofKnownGap(Path log, long offset, long gapEnd) {
        return new CorruptFileException(
                "%s: offset %d was lost before a recovery; continue at offset %d, for example with 'mq group seek'; if the topic is compacted, 'mq topic accept-gaps' lets all readers pass"
                        .formatted(log, offset, gapEnd),
                log);
    }

    /** Returns whether all replicas lack the data, so that neither another leader nor a repair can help. */
    public boolean isKnownGap() {
        return isKnownGap;
    }

    /** Returns the position in the file, or 0 if it is unknown. */
    public long position() {
        return position;
    }

    public Path file() {
        return file;
    }

    /** Returns the message without the advice. */
    public String finding() {
        return finding;
    }

    /** Returns the position and description of the corruption, without the file name and the advice. */
    public String damage() {
        return place;
    }
}
