package io.mq.core.broker.group;

import io.mq.core.broker.topic.TopicDescription;
import io.mq.core.command.group.SeekCommand;
import java.util.List;

/** The result of a seek, or of its dry run, in one topic. */
public record TopicSeekResult(TopicDescription topic, List<SeekCommand.Sought> partitions) {}
