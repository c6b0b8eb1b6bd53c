package io.mq.kafka.group;

import io.mq.core.broker.Broker;
import io.mq.core.delivery.KafkaMembers;
import io.mq.core.delivery.MemberDescription.Origin;
import java.net.InetAddress;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListGroupsResponseData.ListedGroup;
import org.apache.kafka.common.network.ClientInformation;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.RequestContext;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.SecurityProtocol;

/** Adds members that Kafka's coordinator already has to {@link KafkaMembers}, such as those that it has loaded. */
record MemberAdoption(Broker broker, Coordinator coordinator) {

    CompletableFuture<Void> adoptAll() {
        return coordinator
                .service()
                .listGroups(context(ApiKeys.LIST_GROUPS), new ListGroupsRequestData())
                .thenCompose(listing -> adopt(
                        listing.groups().stream().map(ListedGroup::groupId).toList()));
    }

    CompletableFuture<Void> adopt(List<String> groups) {
        Assignments assignments = new Assignments(broker.topics());
        CompletableFuture<Void> classic = coordinator
                .service()
                .describeGroups(context(ApiKeys.DESCRIBE_GROUPS), groups)
                .thenAccept(described -> described.forEach(group -> group.members()
                        .forEach(member -> adopt(
                                group.groupId(),
                                member.memberId(),
                                identity(member.groupInstanceId(), member.clientHost(), member.clientId()),
                                assignments.of(group.protocolType(), member.memberAssignment())))));
        CompletableFuture<Void> modern = coordinator
                .service()
                .consumerGroupDescribe(context(ApiKeys.CONSUMER_GROUP_DESCRIBE), groups)
                .thenAccept(described -> described.forEach(group -> group.members()
                        .forEach(member -> adopt(
                                group.groupId(),
                                member.memberId(),
                                identity(member.instanceId(), member.clientHost(), member.clientId()),
                                assignments.of(member.assignment())))));
        return CompletableFuture.allOf(classic, modern);
    }

    /** Returns those of a group's member ids that the coordinator no longer has. */
    CompletableFuture<Set<String>> findGone(String group, List<String> ids) {
        return coordinator
                .service()
                .describeGroups(context(ApiKeys.DESCRIBE_GROUPS), List.of(group))
                .thenCombine(
                        coordinator
                                .service()
                                .consumerGroupDescribe(context(ApiKeys.CONSUMER_GROUP_DESCRIBE), List.of(group)),
                        (classic, modern) -> {
                            Set<String> gone = new HashSet<>(ids);
                            classic.get(0).members().forEach(member -> gone.remove(member.memberId()));
                            modern.get(0).members().forEach(member -> gone.remove(member.memberId()));
                            return gone;
                        });
    }

    /** The coordinator reads a request's version to choose how it reports a group that uses the other protocol. */
    static RequestContext context(ApiKeys api) {
        return new RequestContext(
                new RequestHeader(api, api.latestVersion(), "", 0),
                "",
                InetAddress.getLoopbackAddress(),
                KafkaPrincipal.ANONYMOUS,
                ListenerName.forSecurityProtocol(SecurityProtocol.PLAINTEXT),
                SecurityProtocol.PLAINTEXT,
                ClientInformation.EMPTY,
                false);
    }

    private KafkaMembers.Identity identity(String instanceId, String host, String clientId) {
        return new KafkaMembers.Identity(
                Objects.toString(instanceId, ""),
                host,
                new Origin("", clientId, ""),
                broker.clock().earliest().instant());
    }

    private void adopt(String group, String id, KafkaMembers.Identity identity, Map<String, List<Integer>> partitions) {
        // A description lacks the session timeout. The member's may be longer, which findGone shows.
        broker.groups().kafka().members().adopt(group, id, identity, partitions, coordinator.consumerSession());
    }
}
