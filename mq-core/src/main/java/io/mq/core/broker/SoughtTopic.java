package io.mq.core.broker;

import io.mq.core.command.SeekCommand;
import java.util.List;

/** What a seek did, or would do, in one topic. */
public record SoughtTopic(TopicDescription topic, List<SeekCommand.Sought> partitions) {}
