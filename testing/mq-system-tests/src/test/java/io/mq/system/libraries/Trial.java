package io.mq.system.libraries;

import static io.mq.system.ExpectedStatuses.outage;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status.Code;
import io.mq.proto.DescribeConsumerGroupRequest;
import io.mq.proto.DescribeConsumerGroupResponse;
import io.mq.proto.DescribeTopicRequest;
import io.mq.proto.Message;
import io.mq.proto.PartitionDescription;
import io.mq.proto.PeekRequest;
import io.mq.proto.StartPosition;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** One library's part in a scenario: its processes, and its topic and group, which have the same name. */
final class Trial implements AutoCloseable {

    final String name;

    private final Library library;
    private final Path installed;
    private final Deployment deployment;
    private final List<Driver> drivers = new ArrayList<>();

    Trial(String scenario, Library library, Path installed, Deployment deployment) {
        this.name = scenario + "-" + library;
        this.library = library;
        this.installed = installed;
        this.deployment = deployment;
    }

    Driver client(Map<String, Object> options) throws IOException {
        Driver driver = Driver.start(library, installed, deployment.clientOptions(options));
        drivers.add(driver);
        return driver;
    }

    /** Creates the topic and the group, publishes the jobs, and returns the client that did so. */
    Driver queue(Map<String, Object> groupSettings, String... jobs) throws IOException {
        Driver client = client(Map.of());
        client.run("createTopic", name);
        client.run("createGroup", name, name, groupSettings);
        for (String job : jobs) {
            client.begin("enqueue", name, job);
        }
        client.run("flush");
        return client;
    }

    Driver worker(Map<String, Object> options) throws IOException {
        return client(Map.of()).begin("work", name, name, options);
    }

    DescribeConsumerGroupResponse group() {
        return deployment
                .calls()
                .describeConsumerGroup(DescribeConsumerGroupRequest.newBuilder()
                        .setConsumerGroup(name)
                        .build());
    }

    void awaitSettled() {
        Driver.eventually()
                .ignoreExceptionsMatching(outage(Code.NOT_FOUND))
                .untilAsserted(() -> assertThat(group().getLag()).isZero());
    }

    List<Message> awaitDeadLetters(int count) {
        return Driver.eventually()
                .ignoreExceptionsMatching(outage(Code.NOT_FOUND))
                .until(() -> stored(name + ".dlq"), dead -> dead.size() >= count);
    }

    /** Returns a topic's messages by partition and offset. */
    List<Message> stored(String topic) {
        List<Message> messages = new ArrayList<>();
        DescribeTopicRequest describe =
                DescribeTopicRequest.newBuilder().setName(topic).build();
        for (PartitionDescription partition :
                deployment.calls().describeTopic(describe).getTopic().getPartitionsList()) {
            long offset = 0;
            while (offset < partition.getEndOffset()) {
                PeekRequest peek = PeekRequest.newBuilder()
                        .setTopic(topic)
                        .setPartition(partition.getPartition())
                        .setFrom(StartPosition.newBuilder().setOffset(offset))
                        .setMessagesMax(1000)
                        .build();
                List<Message> page = deployment.calls().peek(peek).getMessagesList();
                messages.addAll(page);
                offset = page.getLast().getOffset() + 1;
            }
        }
        return messages;
    }

    String describe() {
        return drivers.stream().map(Driver::describe).collect(joining("", name + "\n", ""));
    }

    @Override
    public void close() {
        drivers.forEach(Driver::close);
    }
}
