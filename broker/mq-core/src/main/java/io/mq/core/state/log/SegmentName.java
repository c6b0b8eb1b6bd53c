package io.mq.core.state.log;

import io.mq.core.file.NumberedFile;
import io.mq.core.message.PartitionId;
import io.mq.core.message.topic.Topic;
import io.mq.core.storage.directory.ShardDirectory;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.IntFunction;

/** The meaning of a segment file's path, which ends in {@code topic-id/partition/offset.log}. */
public record SegmentName(Topic topic, PartitionId log, long baseOffset) {

    /** Returns empty for any other path, and if the topic is unknown. */
    public static Optional<SegmentName> parse(Path file, IntFunction<Optional<Topic>> topics) {
        if (file.getNameCount() < 3 || !NumberedFile.hasSuffix(file, ".log")) {
            return Optional.empty();
        }
        String logName = file.getParent().getFileName().toString();
        return topics.apply(
                        ShardDirectory.topicIdOf(file.getParent().getParent()).orElse(0))
                .flatMap(topic -> topic.logs()
                        .filter(log -> log.name().equals(logName))
                        .findFirst()
                        .map(log -> new SegmentName(topic, log, NumberedFile.numberOf(file))));
    }

    /** Returns the name that a segment file has in snapshots. */
    public static String pieceOf(Path file) {
        Path log = file.getParent();
        return log.getParent().getFileName() + "/" + log.getFileName() + "/" + file.getFileName();
    }

    /** Returns the topic and partition, for the operator. */
    public String describeLog() {
        return "topic '%s', partition %d%s"
                .formatted(topic.name(), log.main().partition(), log.isSide() ? ", side log " + log.name() : "");
    }
}
