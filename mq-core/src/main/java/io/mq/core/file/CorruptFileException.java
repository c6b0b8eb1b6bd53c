package io.mq.core.file;

import java.io.IOException;
import java.nio.file.Path;

/** Stored bytes are not what was written. Names the file, the place, what was expected and found, and the next step. */
public final class CorruptFileException extends IOException {

    private final String place;

    public CorruptFileException(Path file, long position, String damage) {
        this(file, "@%d: %s".formatted(position, damage));
    }

    /** For damage that a library reports without a position. */
    public CorruptFileException(Path path, String damage, Throwable cause) {
        this(path, ": " + damage);
        initCause(cause);
    }

    private CorruptFileException(Path file, String place) {
        super(
                "%s%s; run 'mq inspect --data-dir DIR' for the extent, and keep a copy of the data directory as it is before you restore anything from a backup"
                        .formatted(file, place));
        this.place = place;
    }

    /** What is wrong and where in the file, without the file's name and the advice. */
    public String damage() {
        return place;
    }
}
