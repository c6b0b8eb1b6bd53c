package io.mq.kafka.group;

import io.mq.core.broker.Broker;
import io.mq.core.broker.client.ClientCall;
import io.mq.core.broker.client.ClientInfo;
import io.mq.core.broker.group.KafkaGroups;
import io.mq.core.delivery.KafkaMembers;
import io.mq.core.delivery.MemberDescription.Origin;
import io.mq.core.message.Topic;
import io.mq.kafka.api.Call;
import io.mq.kafka.metadata.TopicIds;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.clients.consumer.internals.ConsumerProtocol;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.types.SchemaException;

/** Reports one member's requests, and the coordinator's answers, to {@link KafkaMembers}. */
final class MemberTracker {

    /** The coordinator keeps what a member has sent as parsed objects, in a stored record, and in responses. */
    private static final int COPIES = 4;

    private final Broker broker;
    private final KafkaGroups groups;
    private final Call call;
    private final String group;
    private final String instanceId;

    /** The member's id, or a temporary one until the coordinator has given it one. */
    private final String id;

    private boolean isNew;

    MemberTracker(Broker broker, Call call, String group, String memberId, String instanceId) {
        this.broker = broker;
        this.groups = broker.groups().kafka();
        this.call = call;
        this.group = group;
        this.id = memberId.isEmpty() ? "joining-" + UUID.randomUUID() : memberId;
        this.instanceId = Objects.toString(instanceId, "");
    }

    /** Charges the member for a request, or throws if it may not be in the group. {@link #answered} must follow. */
    void admit(long requestBytes, Duration session) {
        Optional<ClientInfo> client = call.session().clientCall().map(ClientCall::client);
        Origin origin = new Origin(
                call.session().userName(),
                client.map(ClientInfo::userAgent).orElse(""),
                client.map(ClientInfo::id).orElse(""));
        KafkaMembers.Identity identity = new KafkaMembers.Identity(
                instanceId,
                client.map(ClientInfo::address).orElse(""),
                origin,
                broker.clock().earliest().instant());
        isNew = !groups.members().renew(group, id);
        groups.admit(
                group, id, identity, COPIES * (requestBytes + call.clientId().length()), session);
    }

    /** Charges a known member for a request that is larger than its earlier ones, or throws if it does not fit. */
    void grow(long requestBytes) {
        groups.members().grow(group, id, COPIES * requestBytes);
    }

    /** @param givenId the member id in the response; null or empty if it has none */
    void answered(short errorCode, String givenId) {
        Errors error = Errors.forCode(errorCode);
        if (error == Errors.NONE || error == Errors.MEMBER_ID_REQUIRED) {
            groups.members().answered(group, id, givenId == null || givenId.isEmpty() ? id : givenId);
        } else if (isNew || isExpulsion(error)) {
            groups.members().leave(group, id, "");
        } else {
            groups.members().answered(group, id, id);
        }
    }

    private static boolean isExpulsion(Errors error) {
        return error == Errors.UNKNOWN_MEMBER_ID
                || error == Errors.FENCED_INSTANCE_ID
                || error == Errors.FENCED_MEMBER_EPOCH;
    }

    /** Records the answer to a heartbeat. A member that joined at an earlier coordinator is admitted now. */
    CompletableFuture<Void> heard(short errorCode, Coordinator coordinator) {
        Errors error = Errors.forCode(errorCode);
        if (isExpulsion(error)) {
            groups.members().leave(group, id, "");
        } else if (!groups.members().renew(group, id) && error == Errors.NONE) {
            return adopt(coordinator);
        }
        return CompletableFuture.completedFuture(null);
    }

    private CompletableFuture<Void> adopt(Coordinator coordinator) {
        // A description lacks the session timeout. If the member's is longer, its next heartbeat adopts it again.
        admit(0, Coordinators.CONSUMER_SESSION);
        answered(Errors.NONE.code(), id);
        List<String> only = List.of(group);
        var classic = coordinator.service().describeGroups(call.context(), only);
        var modern = coordinator.service().consumerGroupDescribe(call.context(), only);
        return classic.thenAcceptBothAsync(
                modern,
                (classicGroups, modernGroups) -> {
                    classicGroups.get(0).members().stream()
                            .filter(member -> member.memberId().equals(id))
                            .forEach(
                                    member -> assigned(classicGroups.get(0).protocolType(), member.memberAssignment()));
                    modernGroups.get(0).members().stream()
                            .filter(member -> member.memberId().equals(id))
                            .forEach(member -> {
                                Map<String, List<Integer>> partitions = new TreeMap<>();
                                member.assignment()
                                        .topicPartitions()
                                        .forEach(each -> add(each.topicId(), each.partitions(), partitions));
                                groups.members().assign(group, id, partitions);
                            });
                },
                call.worker());
    }

    /**
     * Records an assignment of the classic protocol. Only consumers' assignments have a known format.
     *
     * @param protocolType null if the client's version does not say
     */
    void assigned(String protocolType, byte[] assignment) {
        Map<String, List<Integer>> partitions = new TreeMap<>();
        if (assignment.length > 0 && (protocolType == null || protocolType.equals(ConsumerProtocol.PROTOCOL_TYPE))) {
            try {
                ConsumerProtocol.deserializeConsumerProtocolAssignment(ByteBuffer.wrap(assignment))
                        .assignedPartitions()
                        .forEach(each -> broker.topics()
                                .find(each.topic())
                                .ifPresent(topic -> add(topic, each.partitions(), partitions)));
            } catch (SchemaException e) {
                // The group's leader may send any bytes. The member is then shown without partitions.
            }
        }
        groups.members().assign(group, id, partitions);
    }

    void assigned(String memberId, ConsumerGroupHeartbeatResponseData.Assignment assignment) {
        Map<String, List<Integer>> partitions = new TreeMap<>();
        assignment.topicPartitions().forEach(each -> add(each.topicId(), each.partitions(), partitions));
        groups.members().assign(group, Objects.toString(memberId, id), partitions);
    }

    private void add(Uuid topicId, List<Integer> numbers, Map<String, List<Integer>> partitions) {
        TopicIds.find(broker.topics(), topicId).ifPresent(topic -> add(topic, numbers, partitions));
    }

    private static void add(Topic topic, List<Integer> numbers, Map<String, List<Integer>> partitions) {
        partitions.put(
                topic.name(),
                numbers.stream()
                        .filter(number -> number >= 0 && number < topic.partitions())
                        .distinct()
                        .toList());
    }
}
