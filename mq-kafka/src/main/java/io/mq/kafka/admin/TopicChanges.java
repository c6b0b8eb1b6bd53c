package io.mq.kafka.admin;

import io.mq.core.access.Operation;
import io.mq.core.access.Resource.Kind;
import io.mq.core.broker.topic.Topics;
import io.mq.core.error.UntrustedText;
import io.mq.core.message.topic.Topic;
import io.mq.core.message.topic.TopicConfig;
import io.mq.core.session.Authorizer;
import io.mq.core.session.Session;
import io.mq.kafka.api.Call;
import io.mq.kafka.api.ClientText;
import io.mq.kafka.api.UnsupportedUses;
import io.mq.kafka.metadata.KafkaNodes;
import io.mq.kafka.metadata.TopicIds;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.InvalidPartitionsException;
import org.apache.kafka.common.errors.InvalidReplicaAssignmentException;
import org.apache.kafka.common.errors.InvalidReplicationFactorException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.TopicExistsException;
import org.apache.kafka.common.message.CreatePartitionsRequestData;
import org.apache.kafka.common.message.CreatePartitionsRequestData.CreatePartitionsTopic;
import org.apache.kafka.common.message.CreatePartitionsResponseData;
import org.apache.kafka.common.message.CreatePartitionsResponseData.CreatePartitionsTopicResult;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableReplicaAssignment;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopicConfig;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.CreateTopicsResponseData.CreatableTopicConfigs;
import org.apache.kafka.common.message.CreateTopicsResponseData.CreatableTopicResult;
import org.apache.kafka.common.message.CreateTopicsResponseData.CreatableTopicResultCollection;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.DeleteTopicsRequestData.DeleteTopicState;
import org.apache.kafka.common.message.DeleteTopicsResponseData;
import org.apache.kafka.common.message.DeleteTopicsResponseData.DeletableTopicResult;
import org.apache.kafka.common.message.DeleteTopicsResponseData.DeletableTopicResultCollection;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;

/**
 * Serves CreateTopics, CreatePartitions and DeleteTopics. mq places partitions and replicas itself, so a replication factor
 * is only checked, and an assignment only gives the number of partitions.
 */
final class TopicChanges {

    /** Stands for the default partition count or replication factor. */
    private static final int UNSET = -1;

    /** An estimate of the heap for one topic's settings in a response, as objects and encoded. */
    private static final int RESULT_BYTES = 4 << 10;

    private final Topics topics;
    private final KafkaNodes nodes;
    private final TopicConfigs configs;
    private final Changes changes;
    private final int defaultPartitions;
    private final UnsupportedUses unsupported = new UnsupportedUses();

    TopicChanges(Topics topics, KafkaNodes nodes, TopicConfigs configs, Changes changes, int defaultPartitions) {
        this.topics = topics;
        this.nodes = nodes;
        this.configs = configs;
        this.changes = changes;
        this.defaultPartitions = defaultPartitions;
    }

    CompletableFuture<CreateTopicsResponseData> create(Call call, CreateTopicsRequestData request) {
        return call.reserve((long) RESULT_BYTES * request.topics().size())
                .thenCompose(reserved -> changes.apply(
                        call,
                        request.topics(),
                        CreatableTopic::name,
                        topic -> create(call, topic, request.validateOnly()),
                        (topic, error) -> refusal(call, topic.name(), error)))
                .thenApply(results -> new CreateTopicsResponseData()
                        .setTopics(new CreatableTopicResultCollection(results.iterator())));
    }

    private CompletableFuture<CreatableTopicResult> create(Call call, CreatableTopic wanted, boolean isDryRun) {
        String name = wanted.name();
        Authorizer authorizer = call.session().authorizer();
        boolean isPresent = topics.find(name).isPresent();
        // Applications create their topics at each start, and go on if the answer is that they exist.
        if (!isPresent || !authorizer.sees(Kind.TOPIC, name)) {
            authorizer.require(Operation.CREATE, Kind.TOPIC, name);
        }
        if (isPresent) {
            throw exists(name);
        }
        int partitions = partitions(wanted);
        ConfigChange change = configs.change(
                name,
                TopicConfig.DEFAULTS,
                Changes.byName(wanted.configs(), CreatableTopicConfig::name, CreatableTopicConfig::value),
                List.of());
        TopicConfig config = change.config();
        CreatableTopicResult result = result(call, name, partitions, TopicConfig.DEFAULTS.with(config));
        if (isDryRun) {
            topics.validateCreation(name, partitions, config);
            return CompletableFuture.completedFuture(result);
        }
        return call.session().topics().create(name, partitions, config).thenApply(created -> {
            if (!created.isNew()) {
                throw exists(name);
            }
            change.warn(TopicConfig.DEFAULTS, created.topic());
            return result.setTopicId(TopicIds.of(created.topic()));
        });
    }

    /** Logs refused settings and limits, because the topic may next be auto-created without its settings. */
    private CreatableTopicResult refusal(Call call, String name, ApiError error) {
        if (error.is(Errors.INVALID_CONFIG) || error.is(Errors.POLICY_VIOLATION)) {
            unsupported.log(
                    call,
                    "cannot create topic %s: %s"
                            .formatted(ClientText.quoted(name), UntrustedText.printable(error.message())));
        }
        return new CreatableTopicResult()
                .setName(name)
                .setErrorCode(error.error().code())
                .setErrorMessage(error.message());
    }

    private static TopicExistsException exists(String name) {
        return new TopicExistsException("Topic '%s' already exists.".formatted(name));
    }

    private int partitions(CreatableTopic wanted) {
        if (!wanted.assignments().isEmpty()) {
            return assignedPartitions(wanted);
        }
        if (wanted.replicationFactor() < 1 && wanted.replicationFactor() != UNSET) {
            throw new InvalidReplicationFactorException(
                    "the replication factor must be positive, or -1 for the default; found "
                            + wanted.replicationFactor());
        }
        if (wanted.numPartitions() < 1 && wanted.numPartitions() != UNSET) {
            throw new InvalidPartitionsException(
                    "the number of partitions must be positive, or -1 for the default; found "
                            + wanted.numPartitions());
        }
        return wanted.numPartitions() == UNSET ? defaultPartitions : wanted.numPartitions();
    }

    private static int assignedPartitions(CreatableTopic wanted) {
        if (wanted.numPartitions() != UNSET || wanted.replicationFactor() != UNSET) {
            throw new InvalidRequestException(
                    "with a replica assignment, the number of partitions and the replication factor must be -1");
        }
        List<Integer> assigned = wanted.assignments().stream()
                .map(CreatableReplicaAssignment::partitionIndex)
                .sorted()
                .toList();
        if (!assigned.equals(IntStream.range(0, assigned.size()).boxed().toList())) {
            throw new InvalidReplicaAssignmentException("the assignment must name each partition once, starting at 0");
        }
        return assigned.size();
    }

    private CreatableTopicResult result(Call call, String name, int partitions, TopicConfig config) {
        CreatableTopicResult result = new CreatableTopicResult()
                .setName(name)
                .setErrorMessage(null)
                .setNumPartitions(partitions)
                .setReplicationFactor((short) nodes.brokers(call).all().size());
        configs.values(config)
                .forEach((setting, value) -> result.configs()
                        .add(new CreatableTopicConfigs()
                                .setName(setting)
                                .setValue(value.text())
                                .setConfigSource(value.source().id())));
        return result;
    }

    CompletableFuture<CreatePartitionsResponseData> addPartitions(Call call, CreatePartitionsRequestData request) {
        return changes.apply(
                        call,
                        request.topics(),
                        CreatePartitionsTopic::name,
                        topic -> addPartitions(call.session(), topic, request.validateOnly())
                                .thenApply(done -> new CreatePartitionsTopicResult().setName(topic.name())),
                        (topic, error) -> new CreatePartitionsTopicResult()
                                .setName(topic.name())
                                .setErrorCode(error.error().code())
                                .setErrorMessage(error.message()))
                .thenApply(results -> new CreatePartitionsResponseData().setResults(results));
    }

    private CompletableFuture<Topic> addPartitions(Session session, CreatePartitionsTopic wanted, boolean isDryRun) {
        Topic topic = alterable(session, wanted.name());
        if (wanted.count() <= topic.partitions()) {
            throw new InvalidPartitionsException("topic '%s' already has %d partitions, so %d is not an increase"
                    .formatted(topic.name(), topic.partitions(), wanted.count()));
        }
        int added = wanted.count() - topic.partitions();
        if (wanted.assignments() != null && wanted.assignments().size() != added) {
            throw new InvalidReplicaAssignmentException("the request adds %d partitions, but assigns %d"
                    .formatted(added, wanted.assignments().size()));
        }
        return alter(session, topic, wanted.count(), TopicConfig.DEFAULTS, isDryRun);
    }

    /** Returns a topic, or throws if the caller may not alter it. */
    static Topic alterable(Session session, String name) {
        session.authorizer().require(Operation.ALTER, Kind.TOPIC, name);
        return session.topics().describe(name).topic();
    }

    /** @param topic from {@link #alterable} */
    CompletableFuture<Topic> alter(Session session, Topic topic, int partitions, TopicConfig change, boolean isDryRun) {
        if (isDryRun) {
            session.topics().requireMayAlter(topic.name(), change);
            return CompletableFuture.completedFuture(topics.validateChange(topic.name(), partitions, change));
        }
        return session.topics().alterForKafka(topic.name(), partitions, change);
    }

    CompletableFuture<DeleteTopicsResponseData> delete(Call call, DeleteTopicsRequestData request) {
        List<DeleteTopicState> wanted = request.topicNames().isEmpty()
                ? request.topics()
                : request.topicNames().stream()
                        .map(name -> new DeleteTopicState().setName(name))
                        .toList();
        return changes.apply(
                        call,
                        wanted,
                        topic -> topic,
                        topic -> call.session()
                                .topics()
                                .delete(nameOf(topic))
                                .thenApply(deleted -> new DeletableTopicResult()
                                        .setName(deleted.name())
                                        .setTopicId(TopicIds.of(deleted))),
                        (topic, error) -> new DeletableTopicResult()
                                .setName(topic.name())
                                .setTopicId(topic.topicId())
                                .setErrorCode(error.error().code())
                                // The message would reveal the name of a topic that was given by its id.
                                .setErrorMessage(topic.name() == null ? null : error.message()))
                .thenApply(results -> new DeleteTopicsResponseData()
                        .setResponses(new DeletableTopicResultCollection(results.iterator())));
    }

    private String nameOf(DeleteTopicState wanted) {
        if ((wanted.name() == null) == wanted.topicId().equals(Uuid.ZERO_UUID)) {
            throw new InvalidRequestException("give either the name or the id of a topic");
        }
        return wanted.name() != null
                ? wanted.name()
                : TopicIds.find(topics, wanted.topicId())
                        .orElseThrow(Errors.UNKNOWN_TOPIC_ID::exception)
                        .name();
    }
}
