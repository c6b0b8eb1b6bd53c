package io.mq.core.storage.directory;

import io.mq.core.file.Disk;
import io.mq.core.message.PartitionId;
import io.mq.core.message.topic.Topic;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalInt;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The paths of one shard's files. See {@link DataDirectory} for the layout. Shard 0 keeps its journal, checkpoint and
 * snapshots directly under the root, so that a single node can become a cluster's first node without moving files.
 *
 * @param shard the shard number, starting at 0
 * @param root the root of the data directory
 */
public record ShardDirectory(Disk disk, Path root, int shard) {

    /**
     * Topic names are cut to this length in directory names, so that the name plus the topic id fits the usual file
     * system limit of 255 bytes.
     */
    public static final int TOPIC_NAME_CHARS_MAX = 200;

    private static final Pattern TOPIC_DIRECTORY = Pattern.compile("[A-Za-z0-9._-]+-([1-9][0-9]{0,8})");

    private Path own() {
        return root.resolve("shards").resolve(Integer.toString(shard));
    }

    private Path place(String name) {
        return (shard == 0 ? root : own()).resolve(name);
    }

    /** Returns the journal directory, which only a single node uses. */
    public Path journal() {
        return place("journal");
    }

    public Path checkpoint() {
        return place("checkpoint");
    }

    /** Returns the directory in which a snapshot from another node is assembled before it is installed. */
    public Path incoming() {
        return place("incoming");
    }

    /**
     * Returns the directory for the snapshot files that other nodes fetch from this node. Segments are not copied
     * there.
     */
    public Path outgoing() {
        return place("outgoing");
    }

    /** Returns the watermark that records the index of the newest saved checkpoint. */
    public Watermark lastCheckpoint() {
        return new Watermark(disk, own(), ".last-checkpoint");
    }

    /** Returns the watermark that records which journal file a single node opened at its last start. */
    public Watermark lastStart() {
        return new Watermark(disk, own(), ".last-start");
    }

    /** Returns the watermark that records the index at which this replica was found to differ from the majority. */
    public Watermark diverged() {
        return new Watermark(disk, own(), ".diverged");
    }

    /** Returns the parent of all topic directories. */
    public Path topics() {
        return own().resolve("topics");
    }

    /**
     * Returns a topic's directory, such as {@code orders-7}. The suffix is the topic id, so a recreated topic gets a
     * new directory. The id also keeps {@code Orders} and {@code orders} apart on a case-insensitive file system.
     */
    public Path topic(Topic topic) {
        String name = topic.name();
        String shown = name.length() <= TOPIC_NAME_CHARS_MAX ? name : name.substring(0, TOPIC_NAME_CHARS_MAX);
        return topics().resolve(shown + "-" + topic.id());
    }

    /** Parses the topic id from a topic directory's name. Returns empty if the name does not have the expected form. */
    public static OptionalInt topicIdOf(Path topic) {
        Matcher name = TOPIC_DIRECTORY.matcher(topic.getFileName().toString());
        return name.matches() ? OptionalInt.of(Integer.parseInt(name.group(1))) : OptionalInt.empty();
    }

    public Path partition(Topic topic, PartitionId partition) {
        return topic(topic).resolve(partition.name());
    }

    /** Lists all topic directories, including those of topics that are no longer in the catalog. */
    public List<Path> topicDirectories() throws IOException {
        return disk.list(topics());
    }

    public void deleteTree(Path path) throws IOException {
        disk.deleteTree(path);
    }
}
