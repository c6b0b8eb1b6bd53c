package io.mq.cli.command;

import io.mq.cli.node.Route;
import picocli.CommandLine.Parameters;

/** The arguments that identify a queue group and one of its topics. */
final class QueueOptions {

    @Parameters(index = "0", paramLabel = "GROUP")
    private String group;

    @Parameters(
            index = "1",
            paramLabel = "TOPIC",
            arity = "0..1",
            description = "Required if the group reads several topics.")
    private String topic;

    Route route(CliInvocation call) {
        topic = call.topicOf(group, topic);
        return Route.of("topics", topic, "groups", group);
    }

    String group() {
        return group;
    }

    /** Returns the topic. Call {@link #route} first, which looks up the topic if the user omitted it. */
    String topic() {
        return topic;
    }
}
