package io.mq.kafka.group;

import io.mq.core.broker.Broker;
import io.mq.core.delivery.KafkaMembers;
import io.mq.core.delivery.MemberDescription.Origin;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListGroupsResponseData.ListedGroup;
import org.apache.kafka.coordinator.group.GroupCoordinator;

/**
 * Adds members that Kafka's coordinator already has to {@link KafkaMembers}, such as those that it has loaded. The
 * coordinator ignores the context of the requests that this class makes, so they have none.
 */
record MemberAdoption(Broker broker, GroupCoordinator coordinator) {

    CompletableFuture<Void> adoptAll() {
        return coordinator
                .listGroups(null, new ListGroupsRequestData())
                .thenCompose(listing -> adopt(
                        listing.groups().stream().map(ListedGroup::groupId).toList()));
    }

    CompletableFuture<Void> adopt(List<String> groups) {
        Assignments assignments = new Assignments(broker.topics());
        CompletableFuture<Void> classic = coordinator
                .describeGroups(null, groups)
                .thenAccept(described -> described.forEach(group -> group.members()
                        .forEach(member -> adopt(
                                group.groupId(),
                                member.memberId(),
                                identity(member.groupInstanceId(), member.clientHost(), member.clientId()),
                                assignments.of(group.protocolType(), member.memberAssignment())))));
        CompletableFuture<Void> modern = coordinator
                .consumerGroupDescribe(null, groups)
                .thenAccept(described -> described.forEach(group -> group.members()
                        .forEach(member -> adopt(
                                group.groupId(),
                                member.memberId(),
                                identity(member.instanceId(), member.clientHost(), member.clientId()),
                                assignments.of(member.assignment())))));
        return CompletableFuture.allOf(classic, modern);
    }

    private KafkaMembers.Identity identity(String instanceId, String host, String clientId) {
        return new KafkaMembers.Identity(
                Objects.toString(instanceId, ""),
                host,
                new Origin("", clientId, ""),
                broker.clock().earliest().instant());
    }

    private void adopt(String group, String id, KafkaMembers.Identity identity, Map<String, List<Integer>> partitions) {
        // A description lacks the session timeout. If the member's is longer, its next heartbeat adopts it again.
        broker.groups().kafka().members().adopt(group, id, identity, partitions, Coordinators.CONSUMER_SESSION);
    }
}
