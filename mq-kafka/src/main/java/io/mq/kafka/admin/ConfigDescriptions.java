package io.mq.kafka.admin;

import io.mq.core.config.Configuration;
import io.mq.core.config.KafkaSettings;
import io.mq.core.config.Setting;
import io.mq.core.message.topic.TopicConfig;
import io.mq.kafka.admin.TopicConfigs.Value;
import io.mq.kafka.api.Call;
import io.mq.kafka.metadata.Brokers;
import io.mq.kafka.metadata.KafkaNodes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData.DescribeConfigsResource;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResourceResult;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResult;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsSynonym;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.common.requests.DescribeConfigsResponse.ConfigSource;
import org.apache.kafka.common.requests.DescribeConfigsResponse.ConfigType;
import org.apache.kafka.server.config.ServerTopicConfigSynonyms;

/** Serves DescribeConfigs. A broker's settings are the defaults for topics, and those that clients ask for. */
final class ConfigDescriptions {

    /** An estimate of one resource's encoded settings. Topics share the objects of equal settings. */
    private static final int RESULT_BYTES = 4 << 10;

    private static final String WITHOUT_EFFECT = "mq stores this setting, but it has no effect.";

    private record Entry(String name, Value value, ConfigDef.Type type, boolean isOfTopic) {}

    private final KafkaNodes nodes;
    private final TopicConfigs configs;
    private final Map<String, Value> defaults;
    private final Configuration configuration;

    ConfigDescriptions(Configuration configuration, KafkaNodes nodes, TopicConfigs configs) {
        this.nodes = nodes;
        this.configs = configs;
        this.defaults = configs.values(TopicConfig.DEFAULTS);
        this.configuration = configuration;
    }

    CompletableFuture<DescribeConfigsResponseData> describe(Call call, DescribeConfigsRequestData request) {
        return call.reserve((long) RESULT_BYTES * request.resources().size())
                .thenCompose(reserved -> nodes.tryCatchUp(call))
                .thenApply(isCaughtUp -> {
                    Map<Entry, DescribeConfigsResourceResult> shared = new HashMap<>();
                    DescribeConfigsResponseData response = new DescribeConfigsResponseData();
                    for (DescribeConfigsResource resource : request.resources()) {
                        DescribeConfigsResult result = new DescribeConfigsResult()
                                .setResourceType(resource.resourceType())
                                .setResourceName(resource.resourceName())
                                .setErrorMessage(null);
                        try {
                            result.setConfigs(entries(call, resource).stream()
                                    .filter(entry -> isWanted(resource, entry))
                                    .map(entry -> shared.computeIfAbsent(entry, any -> encode(entry, request)))
                                    .toList());
                        } catch (RuntimeException e) {
                            ApiError error = Changes.error(e);
                            boolean mayExist = !isCaughtUp && error.is(Errors.UNKNOWN_TOPIC_OR_PARTITION);
                            ApiError reported = mayExist ? new ApiError(Errors.LEADER_NOT_AVAILABLE) : error;
                            result.setErrorCode(reported.error().code()).setErrorMessage(reported.message());
                        }
                        response.results().add(result);
                    }
                    return response;
                });
    }

    private static boolean isWanted(DescribeConfigsResource resource, Entry entry) {
        List<String> keys = resource.configurationKeys();
        return keys == null || keys.isEmpty() || keys.contains(entry.name());
    }

    private List<Entry> entries(Call call, DescribeConfigsResource resource) {
        return switch (ConfigResource.Type.forId(resource.resourceType())) {
            case TOPIC ->
                configs
                        .values(call.session()
                                .topics()
                                .describe(resource.resourceName())
                                .topic()
                                .config())
                        .entrySet()
                        .stream()
                        .map(each -> new Entry(
                                each.getKey(), each.getValue(), ConfigDefinitions.of(each.getKey()).type, true))
                        .toList();
            case BROKER -> ofBroker(call, resource.resourceName());
            default -> throw new InvalidRequestException("only topics and brokers have settings in mq");
        };
    }

    private List<Entry> ofBroker(Call call, String id) {
        call.session().cluster().requireVisible();
        if (id.isEmpty()) {
            // The empty name stands for the dynamic settings of all brokers, and mq has none.
            return List.of();
        }
        Brokers brokers = nodes.brokers(call);
        if (!id.equals(brokers.self().idString())) {
            throw new InvalidRequestException("this is broker %d; ask each broker for its own settings"
                    .formatted(brokers.self().id()));
        }
        List<Entry> entries = new ArrayList<>(List.of(
                configured("auto.create.topics.enable", KafkaSettings.AUTO_CREATE_TOPICS, ConfigDef.Type.BOOLEAN),
                fixed("broker.id", id, ConfigDef.Type.INT),
                fixed("node.id", id, ConfigDef.Type.INT),
                fixed("default.replication.factor", brokers.all().size(), ConfigDef.Type.INT),
                fixed("delete.topic.enable", true, ConfigDef.Type.BOOLEAN),
                configured("num.partitions", KafkaSettings.DEFAULT_PARTITIONS, ConfigDef.Type.INT)));
        defaults.forEach((name, value) -> {
            if (!TopicConfigs.isWithoutEffect(name) && brokerName(name) != null) {
                entries.add(new Entry(brokerName(name), value, ConfigDefinitions.of(name).type, false));
            }
        });
        return entries;
    }

    private Entry configured(String name, Setting<?> setting, ConfigDef.Type type) {
        ConfigSource source =
                configuration.isGiven(setting) ? ConfigSource.STATIC_BROKER_CONFIG : ConfigSource.DEFAULT_CONFIG;
        return new Entry(name, new Value(configuration.get(setting).toString(), source), type, false);
    }

    private static Entry fixed(String name, Object value, ConfigDef.Type type) {
        return new Entry(name, new Value(value.toString(), ConfigSource.DEFAULT_CONFIG), type, false);
    }

    /** Returns the name of the broker setting that gives a topic setting's default, or null. */
    private static String brokerName(String topicSetting) {
        return ServerTopicConfigSynonyms.TOPIC_CONFIG_SYNONYMS.get(topicSetting);
    }

    private DescribeConfigsResourceResult encode(Entry entry, DescribeConfigsRequestData request) {
        boolean hasNote =
                request.includeDocumentation() && entry.isOfTopic() && TopicConfigs.isWithoutEffect(entry.name());
        return new DescribeConfigsResourceResult()
                .setName(entry.name())
                .setValue(entry.value().text())
                .setConfigSource(entry.value().source().id())
                .setConfigType(ConfigType.valueOf(entry.type().name()).id())
                .setReadOnly(!entry.isOfTopic())
                .setDocumentation(hasNote ? WITHOUT_EFFECT : null)
                .setSynonyms(request.includeSynonyms() ? synonyms(entry) : List.of());
    }

    /** Returns the values that the setting could take, in order of precedence. */
    private List<DescribeConfigsSynonym> synonyms(Entry entry) {
        List<DescribeConfigsSynonym> synonyms = new ArrayList<>();
        if (!entry.isOfTopic() || entry.value().source() == ConfigSource.TOPIC_CONFIG) {
            synonyms.add(synonym(entry.name(), entry.value()));
        }
        if (entry.isOfTopic() && defaults.containsKey(entry.name()) && brokerName(entry.name()) != null) {
            synonyms.add(synonym(brokerName(entry.name()), defaults.get(entry.name())));
        }
        return synonyms;
    }

    private static DescribeConfigsSynonym synonym(String name, Value value) {
        return new DescribeConfigsSynonym()
                .setName(name)
                .setValue(value.text())
                .setSource(value.source().id());
    }
}
