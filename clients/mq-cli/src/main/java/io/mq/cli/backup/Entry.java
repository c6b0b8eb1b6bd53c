package io.mq.cli.backup;

import io.mq.cli.shell.Json;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The kinds of lines in a {@link BackupFile} that are not messages of the topic's log. The kind is the value of the member
 * {@code mqBackup}, so that {@code mq publish --json} can tell these lines from messages.
 */
enum Entry {
    /** {@code group}, {@code partition}, {@code message} as the progress route takes it, and any {@code edit}. With {@code redriven}, the message never expires, and may be in any state. */
    FAILED,
    /** {@code group}, {@code partition} and {@code finished}, as the progress route returns it. */
    FINISHED,
    /** {@code name}, {@code paused} and the {@code definition} of a repeating schedule. */
    SCHEDULE,
    /** {@code partition}, {@code dueAt} and the {@code message}. */
    SCHEDULED;

    Json line() {
        return Json.of(BackupFile.MARK, name().toLowerCase(Locale.ROOT));
    }

    static Optional<Entry> of(Json line) {
        return Stream.of(values())
                .filter(kind -> kind.name().equalsIgnoreCase(line.text(BackupFile.MARK)))
                .findAny();
    }

    boolean matches(Json line) {
        return of(line).equals(Optional.of(this));
    }
}
