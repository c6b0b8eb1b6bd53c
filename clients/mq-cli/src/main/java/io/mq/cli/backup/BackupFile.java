package io.mq.cli.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mq.cli.message.CliMessage;
import io.mq.cli.message.Sink;
import io.mq.cli.shell.ExitException;
import io.mq.cli.shell.Json;
import io.mq.cli.shell.Lines;
import io.mq.cli.shell.PlainText;
import io.mq.cli.shell.PrivateFiles;
import io.mq.cli.shell.StopRequest;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.format.DateTimeParseException;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.ObjLongConsumer;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;

/**
 * Reads and writes a backup file, which is a gzip stream with one JSON object per line.
 *
 * <table>
 * <caption>Lines</caption>
 * <tr><td>first<td>{@code mqBackup} (the format version), {@code topic}, {@code partitions}, {@code savedAt},
 * {@code config}, and {@code groups} with {@code name}, {@code settings} and {@code partitions}
 * <tr><td>others<td>one message as {@code mq consume --json} prints it, in offset order within each partition
 * </table>
 *
 * <p>The file is written under a temporary name, fsynced and then renamed. Gzip's checksum detects later truncation or
 * corruption.
 */
public final class BackupFile {

    private static final String MARK = "mqBackup";
    private static final int FORMAT = 1;

    /** The same lines, for a compacted topic. Older versions must refuse it, because they would revive deleted keys. */
    private static final int COMPACTED_FORMAT = 2;

    private static final int BUFFER_BYTES = 64 << 10;

    /**
     * Larger payloads are saved as base64. JSON escapes can make text six times as long, which could exceed the longest
     * line that can be read back.
     */
    private static final int TEXT_BYTES_MAX = 1 << 20;

    private final Path path;
    private final StopRequest stop;

    public BackupFile(Path path, StopRequest stop) {
        this.path = path;
        this.stop = stop;
    }

    /** Replaces the file atomically with the header and the messages that {@code source} writes to the sink. */
    void write(Json head, Consumer<Sink> source) {
        stop.watch();
        try {
            // createTempFile() makes the file readable only by its owner, so other users cannot read a partial backup.
            Path part = Files.createTempFile(path.toAbsolutePath().getParent(), "mq-backup", ".part");
            try {
                try (OutputStream file = Files.newOutputStream(part);
                        OutputStream out =
                                new BufferedOutputStream(new GZIPOutputStream(file, BUFFER_BYTES), BUFFER_BYTES)) {
                    writeLine(out, head.with(MARK, isCompacted(head) ? COMPACTED_FORMAT : FORMAT));
                    source.accept(message -> writeLine(out, lineOf(message)));
                }
                PrivateFiles.adopt(part);
                PrivateFiles.rename(part, path);
            } finally {
                Files.deleteIfExists(part);
            }
        } catch (IOException e) {
            throw ExitException.failed(path + " cannot be written", e);
        } catch (ExitException e) {
            throw e.withOutcome("nothing was saved");
        }
    }

    static boolean isCompacted(Json head) {
        return head.object("config").text("cleanupPolicy").startsWith("compact");
    }

    private static Json lineOf(CliMessage message) {
        return message.content().payload().length > TEXT_BYTES_MAX ? message.toBase64Json() : message.toJson();
    }

    private void writeLine(OutputStream out, Json line) {
        try {
            out.write((line + "\n").getBytes(UTF_8));
        } catch (IOException e) {
            throw ExitException.failed(path + " cannot be written", e);
        }
    }

    /** Validates the whole file and returns its header, with the message count added as {@code messages}. */
    public Json check() {
        return read((message, line) -> {});
    }

    Json read(ObjLongConsumer<CliMessage> action) {
        try (InputStream file = Files.newInputStream(path);
                InputStream in = new GZIPInputStream(file, BUFFER_BYTES)) {
            Lines lines = new Lines(Channels.newChannel(in), "the backup " + path, stop);
            Json head = json(lines.next())
                    .filter(first -> first.has(MARK))
                    .orElseThrow(() -> ExitException.failed(path + " was not created by 'mq backup save'"));
            if (head.number(MARK) != FORMAT && head.number(MARK) != COMPACTED_FORMAT) {
                throw ExitException.failed(
                        path + " was created by a newer version of mq; restore it with that version");
            }
            for (byte[] line = lines.next(); line != null; line = lines.next()) {
                CliMessage message = json(line)
                        .flatMap(BackupFile::message)
                        .orElseThrow(() -> ExitException.failed(
                                "the backup %s is damaged at line %s".formatted(path, lines.number())));
                action.accept(message, lines.number());
            }
            return head.with("messages", lines.number() - 1);
        } catch (IOException e) {
            throw ExitException.failed("the backup " + path + " cannot be read", e);
        }
    }

    private static Optional<Json> json(byte[] line) {
        return Optional.ofNullable(line).flatMap(PlainText::decode).flatMap(Json::parse);
    }

    private static Optional<CliMessage> message(Json line) {
        try {
            return Optional.of(CliMessage.of(
                    line.text("topic"),
                    line.with("encoding", line.find("encoding").orElse("utf8"))));
        } catch (IllegalArgumentException | DateTimeParseException e) {
            return Optional.empty();
        }
    }
}
