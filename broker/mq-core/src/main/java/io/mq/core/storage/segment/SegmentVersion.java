package io.mq.core.storage.segment;

import io.mq.core.file.NumberedFile;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Identifies the content of a segment file by its name. An <em>original</em> segment has the batches as they were
 * appended, and is the same on every replica, apart from encryption. Each replica compacts at its own time, so a
 * <em>cleaned</em> segment gets a name that no other content has.
 *
 * <table>
 * <caption>File names; the indexes differ only in their suffixes</caption>
 * <tr><td>original</td><td>{@code <base offset>.log}</td></tr>
 * <tr><td>cleaned</td><td>{@code <base offset>.<end offset>-<generation>-<digest>.log}</td></tr>
 * </table>
 *
 * <p>Recovery rule: a file is superseded if its base offset lies within a file of a higher generation.
 *
 * @param endOffset the offset after the segments that a cleaned segment has replaced; 0 for an original
 * @param generation 0 for an original, and otherwise higher than that of every segment which this one has replaced
 * @param digest 64 bits of the SHA-256 hash of the batch headers, which contain the records' checksums
 */
public record SegmentVersion(long baseOffset, long endOffset, long generation, long digest) {

    /** The pattern for the name of a segment's files, without the suffix. */
    public static final String STEM = "(0[0-9]{19})(?:\\.([0-9]{1,18})-([1-9][0-9]{0,17})-([0-9a-f]{16}))?";

    static final String LOG_SUFFIX = ".log";

    private static final Pattern NAME = Pattern.compile(STEM + "(\\.[a-z]+)");

    public static SegmentVersion original(long baseOffset) {
        return new SegmentVersion(baseOffset, 0, 0, 0);
    }

    /** Stands for a missing segment that may have been cleaned, so that no copy is taken for the same version. */
    public static SegmentVersion unknown(long baseOffset) {
        return new SegmentVersion(baseOffset, baseOffset + 1, 1, -1);
    }

    /** Returns empty unless the file is a segment. */
    public static Optional<SegmentVersion> ofLog(Path file) {
        return parse(file, LOG_SUFFIX);
    }

    /** Returns empty unless the file is a segment's offset index, which shows the version of a missing segment. */
    public static Optional<SegmentVersion> ofIndex(Path file) {
        return parse(file, SegmentIndexes.OFFSETS_SUFFIX);
    }

    private static Optional<SegmentVersion> parse(Path file, String suffix) {
        Matcher name = NAME.matcher(file.getFileName().toString());
        if (!NumberedFile.hasSuffix(file, suffix) || !name.matches()) {
            return Optional.empty();
        }
        long baseOffset = Long.parseLong(name.group(1));
        return Optional.of(
                name.group(2) == null
                        ? original(baseOffset)
                        : new SegmentVersion(
                                baseOffset,
                                Long.parseLong(name.group(2)),
                                Long.parseLong(name.group(3)),
                                HexFormat.fromHexDigitsToLong(name.group(4))));
    }

    /** Returns the segments among the sorted files of a log's directory that are not superseded. */
    public static List<SegmentVersion> current(List<Path> files) {
        return withoutSuperseded(
                files.stream().flatMap(file -> ofLog(file).stream()).toList());
    }

    /**
     * Returns the segments of which only the index is left. An index whose offsets have another file does not count,
     * because that file is the only copy.
     *
     * @param present the versions that have a file and are not superseded
     */
    public static List<SegmentVersion> missing(List<SegmentVersion> present, List<SegmentVersion> indexed) {
        NavigableSet<Long> bases =
                present.stream().map(SegmentVersion::baseOffset).collect(Collectors.toCollection(TreeSet::new));
        return withoutSuperseded(Stream.concat(present.stream(), indexed.stream())
                        .distinct()
                        .toList())
                .stream()
                .filter(each -> bases.subSet(each.baseOffset, Math.max(each.endOffset, each.baseOffset + 1))
                        .isEmpty())
                .toList();
    }

    /** Keeps the order of the versions. */
    public static List<SegmentVersion> withoutSuperseded(List<SegmentVersion> versions) {
        NavigableMap<Long, List<SegmentVersion>> byBase = versions.stream()
                .collect(Collectors.groupingBy(SegmentVersion::baseOffset, TreeMap::new, Collectors.toList()));
        Set<SegmentVersion> superseded = new HashSet<>();
        for (SegmentVersion version : versions) {
            if (version.endOffset > version.baseOffset) {
                byBase.subMap(version.baseOffset, version.endOffset).values().stream()
                        .flatMap(List::stream)
                        .filter(covered -> covered.generation < version.generation)
                        .forEach(superseded::add);
            }
        }
        return versions.stream().filter(each -> !superseded.contains(each)).toList();
    }

    /** Returns the offset from which on none of the segments has lost a record to compaction. */
    public static long cleanedEnd(Collection<SegmentVersion> versions) {
        return versions.stream().mapToLong(SegmentVersion::endOffset).max().orElse(0);
    }

    public boolean isCleaned() {
        return generation > 0;
    }

    /** Returns the version of a file that has this segment's batches from an offset on, and is not superseded by it. */
    public SegmentVersion from(long offset) {
        return isCleaned() ? new SegmentVersion(offset, endOffset, generation, digest) : original(offset);
    }

    /** Returns the path of the segment in a log's directory. */
    public Path logIn(Path directory) {
        return fileIn(directory, LOG_SUFFIX);
    }

    public Path fileIn(Path directory, String suffix) {
        String cleaning = isCleaned()
                ? "." + endOffset + "-" + generation + "-" + HexFormat.of().toHexDigits(digest)
                : "";
        return directory.resolve(NumberedFile.name(baseOffset, cleaning + suffix));
    }
}
