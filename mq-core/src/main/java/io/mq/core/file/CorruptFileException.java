package io.mq.core.file;

import java.io.IOException;
import java.nio.file.Path;

/**
 * Thrown when stored data is corrupt. The message gives the file, the position, the expected and actual values, and
 * advice for the operator.
 */
public final class CorruptFileException extends IOException {

    private final String place;

    public CorruptFileException(Path file, long position, String damage) {
        this(file, "@%d: %s".formatted(position, damage));
    }

    /** Creates an exception for corruption that a library reports without a file position. */
    public CorruptFileException(Path path, String damage, Throwable cause) {
        this(path, ": " + damage);
        initCause(cause);
    }

    private CorruptFileException(Path file, String place) {
        super(
                "%s%s; run 'mq inspect --data-dir DIR' to see the extent of the damage, and keep a copy of the data directory as it is before you restore anything from a backup"
                        .formatted(file, place));
        this.place = place;
    }

    /** Returns the position and description of the corruption, without the file name and the advice. */
    public String damage() {
        return place;
    }
}
