package io.mq.kafka.metadata;

import io.mq.core.broker.Broker;
import io.mq.core.broker.shard.ShardAvailability;
import io.mq.core.broker.topic.TopicDescription;
import io.mq.core.broker.topic.Topics;
import io.mq.core.command.topic.CreateTopicCommand.Created;
import io.mq.core.config.Configuration;
import io.mq.core.config.KafkaSettings;
import io.mq.core.error.BrokerException;
import io.mq.core.error.Failures;
import io.mq.core.error.Reason;
import io.mq.core.message.Claim;
import io.mq.core.message.topic.Topic;
import io.mq.core.message.topic.TopicConfig;
import io.mq.kafka.api.Api;
import io.mq.kafka.api.Call;
import io.mq.kafka.api.KafkaErrors;
import io.mq.kafka.api.UnsupportedUses;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.kafka.clients.admin.EndpointType;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.MismatchedEndpointTypeException;
import org.apache.kafka.common.message.DescribeClusterRequestData;
import org.apache.kafka.common.message.DescribeClusterResponseData;
import org.apache.kafka.common.message.DescribeClusterResponseData.DescribeClusterBroker;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataRequestData.MetadataRequestTopic;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseBroker;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponsePartition;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/** Serves Metadata, which may create topics, and DescribeCluster. */
public final class MetadataApis {

    /** Estimates of the heap that a response needs, as objects and encoded. */
    private static final int TOPIC_BYTES = 500;

    private static final int PARTITION_BYTES = 120;

    /** The first version in which a topic may be given by its id. */
    private static final int TOPIC_ID_VERSION = 12;

    /** Kafka keeps its own state in these. If they were empty, a tool that reads them would report that there is none. */
    private static final Set<String> INTERNAL_TOPICS = Set.of(
            "__consumer_offsets",
            "__transaction_state",
            "__share_group_state",
            "__cluster_metadata",
            "__remote_log_metadata");

    /** What a request has found for one topic: either the topic, or an error. */
    private record Found(MetadataResponseTopic entry, Optional<Topic> topic) {

        static Found of(Topic topic) {
            return new Found(
                    new MetadataResponseTopic().setName(topic.name()).setTopicId(TopicIds.of(topic)),
                    Optional.of(topic));
        }

        /** An unknown id gets an empty name, because Java's consumer stops refreshing its metadata after a null one. */
        static Found error(MetadataRequestTopic wanted, Errors error) {
            return new Found(
                    new MetadataResponseTopic()
                            .setName(Objects.toString(wanted.name(), ""))
                            .setTopicId(wanted.topicId())
                            .setErrorCode(error.code()),
                    Optional.empty());
        }

        long heapBytes() {
            return TOPIC_BYTES
                    + (long) PARTITION_BYTES * topic.map(Topic::partitions).orElse(0);
        }
    }

    private final Topics topics;
    private final KafkaNodes nodes;
    private final ShardAvailability availability;
    private final boolean createsTopics;
    private final int defaultPartitions;
    private final UnsupportedUses unsupported = new UnsupportedUses();

    public MetadataApis(Broker broker, Configuration configuration, KafkaNodes nodes) {
        this.topics = broker.topics();
        this.nodes = nodes;
        this.availability = broker.availability();
        this.createsTopics = configuration.get(KafkaSettings.AUTO_CREATE_TOPICS);
        this.defaultPartitions = configuration.get(KafkaSettings.DEFAULT_PARTITIONS);
    }

    public List<Api<?>> apis() {
        return List.of(
                Api.of(ApiKeys.METADATA, 13, MetadataRequestData.class, this::metadata),
                Api.of(ApiKeys.DESCRIBE_CLUSTER, 2, DescribeClusterRequestData.class, this::describeCluster));
    }

    private CompletableFuture<MetadataResponseData> metadata(Call call, MetadataRequestData request) {
        boolean isAll = request.topics() == null
                || (call.version() == 0 && request.topics().isEmpty());
        List<MetadataRequestTopic> wanted = isAll ? List.of() : wanted(call, request);
        // A topic that is missing here may just have been created at another node.
        boolean isComplete = !isAll
                && nodes.isInformed()
                && wanted.stream().allMatch(each -> find(each).isPresent());
        Supplier<CompletableFuture<Boolean>> catchUp =
                () -> isAll ? nodes.tryLearnAllTopics(call) : nodes.tryCatchUp(call);
        return (isComplete ? CompletableFuture.completedFuture(false) : catchUp.get()).thenCompose(isCaughtUp -> {
            if (!isCaughtUp && (isAll || !nodes.isInformed())) {
                return sendElsewhere(call);
            }
            CompletableFuture<List<Found>> found = isAll
                    ? CompletableFuture.completedFuture(call.session().topics().list().stream()
                            .map(TopicDescription::topic)
                            .map(Found::of)
                            .toList())
                    : Steps.each(
                            call,
                            wanted,
                            each -> resolve(call, each, request.allowAutoTopicCreation() && isCaughtUp),
                            (each, failure) -> Found.error(each, code(failure, isCaughtUp)));
            return found.thenCompose(
                    all -> call.reserve(all.stream().mapToLong(Found::heapBytes).sum())
                            .thenApply(reserved -> response(call, request, all)));
        });
    }

    /**
     * Closes the connection, so that the client keeps what it knows and asks another node. A response would make it forget
     * the nodes that this one cannot reach.
     */
    private static <R> CompletableFuture<R> sendElsewhere(Call call) {
        call.omitResponse();
        call.closeConnection("this node lags or knows no leader");
        return CompletableFuture.completedFuture(null);
    }

    /** Returns the distinct topics of a request, each with either a name or an id. */
    private static List<MetadataRequestTopic> wanted(Call call, MetadataRequestData request) {
        return request.topics().stream()
                .map(topic -> {
                    boolean hasId = topic.name() == null || !topic.topicId().equals(Uuid.ZERO_UUID);
                    if (hasId && call.version() < TOPIC_ID_VERSION) {
                        throw new InvalidRequestException("topics need a name before version 12 of Metadata");
                    }
                    return hasId ? topic.duplicate().setName(null) : topic;
                })
                .distinct()
                .toList();
    }

    private Optional<Topic> find(MetadataRequestTopic wanted) {
        return wanted.name() == null ? TopicIds.find(topics, wanted.topicId()) : topics.find(wanted.name());
    }

    private CompletableFuture<Found> resolve(Call call, MetadataRequestTopic wanted, boolean mayCreate) {
        String name = wanted.name() != null
                ? wanted.name()
                : find(wanted).orElseThrow(Errors.UNKNOWN_TOPIC_ID::exception).name();
        try {
            return CompletableFuture.completedFuture(describe(call, name));
        } catch (BrokerException e) {
            // A late reply to a deleted temporary destination must not bring it back for good.
            boolean isCreatable = createsTopics && mayCreate && wanted.name() != null && !Claim.isTemporaryName(name);
            if (e.reason() != Reason.TOPIC_NOT_FOUND || !isCreatable) {
                throw e;
            }
            if (INTERNAL_TOPICS.contains(name)) {
                unsupported.log(
                        call, "asks for Kafka's internal topic %s; use the admin API or mq's metrics".formatted(name));
                throw e;
            }
            return call.session()
                    .topics()
                    .create(name, defaultPartitions, TopicConfig.DEFAULTS)
                    .thenApply(Created::topic)
                    .thenApply(Found::of);
        }
    }

    private static Found describe(Call call, String name) {
        return Found.of(call.session().topics().describe(name).topic());
    }

    /** Clients ask again after LEADER_NOT_AVAILABLE, whereas some give up on a topic that is reported as unknown. */
    private static Errors code(Throwable failure, boolean isCaughtUp) {
        Errors code = KafkaErrors.of(failure).error();
        return switch (code) {
            case UNKNOWN_TOPIC_OR_PARTITION, UNKNOWN_TOPIC_ID -> isCaughtUp ? code : Errors.LEADER_NOT_AVAILABLE;
            case TOPIC_ALREADY_EXISTS, NOT_LEADER_OR_FOLLOWER, KAFKA_STORAGE_ERROR -> Errors.LEADER_NOT_AVAILABLE;
            case REQUEST_TIMED_OUT ->
                Failures.hasReason(failure, Reason.QUOTA_EXCEEDED)
                        ? Errors.POLICY_VIOLATION
                        : Errors.LEADER_NOT_AVAILABLE;
            default -> code;
        };
    }

    private MetadataResponseData response(Call call, MetadataRequestData request, List<Found> found) {
        Brokers brokers = nodes.brokers(call);
        MetadataResponseData response = new MetadataResponseData()
                .setClusterId(nodes.clusterId())
                .setControllerId(brokers.controller().id());
        for (Node node : brokers.all()) {
            response.brokers()
                    .add(new MetadataResponseBroker()
                            .setNodeId(node.id())
                            .setHost(node.host())
                            .setPort(node.port())
                            .setRack(node.rack()));
        }
        if (request.includeClusterAuthorizedOperations()) {
            response.setClusterAuthorizedOperations(AuthorizedOperations.ofCluster(call.session()));
        }
        availability.probeAll();
        Map<Integer, List<Integer>> replicasByShard = new HashMap<>();
        for (Found each : found) {
            each.topic().ifPresent(topic -> {
                for (int partition = 0; partition < topic.partitions(); partition++) {
                    int shard = topic.shardOf(partition);
                    List<Integer> replicas = replicasByShard.computeIfAbsent(shard, brokers::replicasOf);
                    // Kafka's partitioners avoid only the partitions that have no leader.
                    Optional<Node> leader = availability.isStuck(shard) ? Optional.empty() : brokers.leaderOf(shard);
                    each.entry().partitions().add(partition(partition, leader, replicas));
                }
            });
            // Like Kafka, also answer for a topic that does not exist.
            boolean isVisible =
                    each.entry().name() != null && each.entry().errorCode() != Errors.TOPIC_AUTHORIZATION_FAILED.code();
            if (request.includeTopicAuthorizedOperations() && isVisible) {
                each.entry()
                        .setTopicAuthorizedOperations(AuthorizedOperations.ofTopic(
                                call.session(), each.entry().name()));
            }
            response.topics().add(each.entry());
        }
        return response;
    }

    /** There is no leader epoch, because a log never loses a record that a client may have read. */
    private static MetadataResponsePartition partition(int index, Optional<Node> leader, List<Integer> replicas) {
        return new MetadataResponsePartition()
                .setPartitionIndex(index)
                .setErrorCode((leader.isPresent() ? Errors.NONE : Errors.LEADER_NOT_AVAILABLE).code())
                .setLeaderId(leader.orElseGet(Node::noNode).id())
                .setReplicaNodes(replicas)
                .setIsrNodes(replicas);
    }

    private CompletableFuture<DescribeClusterResponseData> describeCluster(
            Call call, DescribeClusterRequestData request) {
        if (request.endpointType() != EndpointType.BROKER.id()) {
            throw new MismatchedEndpointTypeException("mq has no separate controllers; use bootstrap.servers");
        }
        if (!nodes.isInformed()) {
            return sendElsewhere(call);
        }
        Brokers brokers = nodes.brokers(call);
        DescribeClusterResponseData response = new DescribeClusterResponseData()
                .setClusterId(nodes.clusterId())
                .setControllerId(brokers.controller().id());
        for (Node node : brokers.all()) {
            response.brokers()
                    .add(new DescribeClusterBroker()
                            .setBrokerId(node.id())
                            .setHost(node.host())
                            .setPort(node.port())
                            .setRack(node.rack()));
        }
        if (request.includeClusterAuthorizedOperations()) {
            response.setClusterAuthorizedOperations(AuthorizedOperations.ofCluster(call.session()));
        }
        return CompletableFuture.completedFuture(response);
    }
}
