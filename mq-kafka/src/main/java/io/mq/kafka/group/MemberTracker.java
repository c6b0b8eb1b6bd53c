package io.mq.kafka.group;

import io.mq.core.broker.Broker;
import io.mq.core.broker.client.ClientCall;
import io.mq.core.broker.client.ClientInfo;
import io.mq.core.broker.group.KafkaGroups;
import io.mq.core.delivery.KafkaMembers;
import io.mq.core.delivery.MemberDescription.Origin;
import io.mq.core.session.KafkaGroupSession;
import io.mq.kafka.api.Call;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.protocol.Errors;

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
        KafkaMembers.Identity identity = new KafkaMembers.Identity(
                instanceId, address(), origin(), broker.clock().earliest().instant());
        isNew = !groups.members().renew(group, id);
        groups.admit(
                group, id, identity, COPIES * (requestBytes + call.clientId().length()), session);
    }

    private Optional<ClientInfo> client() {
        return call.session().clientCall().map(ClientCall::client);
    }

    private String address() {
        return client().map(ClientInfo::address).orElse("");
    }

    private Origin origin() {
        return new Origin(
                call.session().userName(),
                client().map(ClientInfo::userAgent).orElse(""),
                client().map(ClientInfo::id).orElse(""));
    }

    /** Charges a known member for a request that is larger than its earlier ones, or throws if it does not fit. */
    void grow(long requestBytes) {
        groups.members().grow(group, id, COPIES * requestBytes);
    }

    /** @param givenId the member id in the response; null or empty if it has none */
    void answered(short errorCode, String givenId) {
        Errors error = Errors.forCode(errorCode);
        if (error == Errors.GROUP_MAX_SIZE_REACHED) {
            groups.members().memberLimit().countRefusal();
        }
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

    /** Records the answer to a heartbeat. */
    CompletableFuture<Void> heard(short errorCode, Coordinator coordinator) {
        Errors error = Errors.forCode(errorCode);
        if (isExpulsion(error)) {
            groups.members().leave(group, id, "");
        } else if (groups.members().renew(group, id)) {
            groups.members().locate(group, id, address(), origin());
            Set<String> topics = groups.members().topicsOf(group, id);
            new KafkaGroupSession(call.session(), broker).retainLater(group, topics);
            // A fetch names no group, so only this connection can be listed under it.
            call.session().clientCall().ifPresent(client -> topics.forEach(topic -> client.reads(topic, group)));
        } else if (error == Errors.NONE) {
            return new MemberAdoption(broker, coordinator).adopt(List.of(group));
        }
        return CompletableFuture.completedFuture(null);
    }

    /** Records the member's partitions, or throws if they do not fit. It must not get them before the future completes. */
    CompletableFuture<Void> assigned(String memberId, Map<String, List<Integer>> partitions) {
        groups.members().assign(group, memberId, partitions);
        return new KafkaGroupSession(call.session(), broker).retain(group, partitions.keySet());
    }
}
