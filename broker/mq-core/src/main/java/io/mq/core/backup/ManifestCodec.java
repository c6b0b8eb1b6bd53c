package io.mq.core.backup;

import io.mq.core.checkpoint.SnapshotPiece;
import io.mq.core.objectstore.StoredObject;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.CRC32C;

/** Encodes a manifest as lines of text. {@code docs/reference/store-format.md} specifies the format. */
final class ManifestCodec {

    private static final int FORMAT = 1;

    /** The first line, which holds the summary, is never longer than this. */
    static final int SUMMARY_BYTES_MAX = 512;

    private static final Pattern OBJECT_NAME = Pattern.compile("(images|backup|tier)(/\\w[\\w.-]*)+");

    private ManifestCodec() {}

    static byte[] encode(Manifest manifest) {
        StringBuilder text = new StringBuilder();
        SnapshotSummary summary = manifest.summary();
        line(
                text,
                "mq-snapshot",
                FORMAT,
                summary.id(),
                summary.time(),
                summary.version().replace(' ', '_'),
                summary.shards(),
                summary.topics(),
                summary.bytes(),
                summary.addedBytes());
        for (Manifest.ShardFiles shard : manifest.shards()) {
            objectLine(text, "shard", shard.image());
            for (Manifest.Segment segment : shard.segments()) {
                line(text, "segment", segment.path(), segment.endOffset());
                segment.parts().forEach(part -> objectLine(text, "part", part));
            }
            shard.tiered().forEach(object -> objectLine(text, "tiered", object));
        }
        return text.append(lastLine(text.toString())).toString().getBytes(StandardCharsets.UTF_8);
    }

    private static void objectLine(StringBuilder text, String kind, StoredObject object) {
        line(text, kind, object.name(), object.bytes(), HexFormat.of().toHexDigits(object.crc()));
    }

    private static void line(StringBuilder text, Object... fields) {
        text.append(Stream.of(fields).map(String::valueOf).collect(Collectors.joining(" ", "", "\n")));
    }

    private static String lastLine(String before) {
        CRC32C crc = new CRC32C();
        crc.update(before.getBytes(StandardCharsets.UTF_8));
        return "end " + HexFormat.of().toHexDigits((int) crc.getValue()) + "\n";
    }

    /**
     * Decodes the summary from the start of a manifest, without verifying the checksum.
     *
     * @throws IllegalArgumentException if the first line is invalid, or the format is too new
     */
    static SnapshotSummary decodeSummary(byte[] start) {
        String text = new String(start, 0, Math.min(start.length, SUMMARY_BYTES_MAX), StandardCharsets.UTF_8);
        String[] fields = text.lines().findFirst().orElse("").split(" ");
        try {
            if (Integer.parseInt(fields[1]) > FORMAT) {
                throw new IllegalArgumentException(
                        "it has format %s, but this version of mq reads up to format %d; use a newer version"
                                .formatted(fields[1], FORMAT));
            }
            return new SnapshotSummary(
                    SnapshotId.parse(fields[2]).orElseThrow(),
                    Instant.parse(fields[3]),
                    fields[4],
                    Integer.parseInt(fields[5]),
                    Integer.parseInt(fields[6]),
                    Long.parseLong(fields[7]),
                    Long.parseLong(fields[8]));
        } catch (NumberFormatException
                | IndexOutOfBoundsException
                | NoSuchElementException
                | DateTimeParseException e) {
            throw new IllegalArgumentException("its first line is invalid", e);
        }
    }

    /** @throws IllegalArgumentException if the manifest is damaged, or its format is too new */
    static Manifest decode(byte[] bytes) {
        SnapshotSummary summary = decodeSummary(bytes);
        String body = findBody(bytes).orElseThrow(() -> new IllegalArgumentException("its checksum does not match"));
        List<Manifest.ShardFiles> shards = new ArrayList<>();
        try {
            body.lines().skip(1).forEach(line -> decodeLine(line.split(" "), shards));
        } catch (IndexOutOfBoundsException | NoSuchElementException e) {
            throw new IllegalArgumentException("a line is incomplete or out of order", e);
        }
        return new Manifest(summary, shards);
    }

    /** Returns all lines but the last, or empty if the checksum does not match. */
    static Optional<String> findBody(byte[] bytes) {
        String text = new String(bytes, StandardCharsets.UTF_8);
        return Optional.of(text.substring(0, text.lastIndexOf("\nend ") + 1))
                .filter(body -> text.substring(body.length()).equals(lastLine(body)));
    }

    private static void decodeLine(String[] fields, List<Manifest.ShardFiles> shards) {
        switch (fields[0]) {
            case "shard" -> shards.add(new Manifest.ShardFiles(object(fields), new ArrayList<>(), new ArrayList<>()));
            case "segment" -> {
                // SnapshotPiece rejects a path that leads out of the data directory.
                String path = new SnapshotPiece(fields[1], 0).name();
                shards.getLast()
                        .segments()
                        .add(new Manifest.Segment(path, Long.parseLong(fields[2]), new ArrayList<>()));
            }
            case "part" -> shards.getLast().segments().getLast().parts().add(object(fields));
            case "tiered" -> shards.getLast().tiered().add(object(fields));
            default -> throw new IllegalArgumentException("a line starts with the unknown word " + fields[0]);
        }
    }

    private static StoredObject object(String[] fields) {
        if (!OBJECT_NAME.matcher(fields[1]).matches()) {
            throw new IllegalArgumentException("'%s' is not an object name".formatted(fields[1]));
        }
        return new StoredObject(fields[1], Long.parseLong(fields[2]), HexFormat.fromHexDigits(fields[3]));
    }
}
