package io.mq.cli.node;

import io.mq.cli.shell.ExitException;
import io.mq.cli.shell.Json;
import java.util.Optional;

/** Thrown when the node reports that a read encountered corrupt data. */
public final class CorruptReadException extends ExitException {

    private final Json metadata;

    public record Offsets(long fromInclusive, long toExclusive) {}

    CorruptReadException(String message, Json metadata) {
        super(message);
        this.metadata = metadata;
    }

    /** Returns the corrupt offset range, or empty if the node did not report one. */
    public Optional<Offsets> offsets() {
        return metadata.find("next_offset")
                .map(next -> new Offsets(Long.parseLong(metadata.text("offset")), Long.parseLong(next)));
    }
}
