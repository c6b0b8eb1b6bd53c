package io.mq.core.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.mq.batch.Record;
import io.mq.batch.Record.Header;
import io.mq.batch.RecordBatch;
import io.mq.batch.Records;
import io.mq.core.broker.connection.Destinations;
import io.mq.core.broker.publish.PublishRequest;
import io.mq.core.cluster.ClusterDescription;
import io.mq.core.command.FeatureLevels;
import io.mq.core.command.group.StoredGroupSettings;
import io.mq.core.error.Failures;
import io.mq.core.error.Reason;
import io.mq.core.message.Packer;
import io.mq.core.message.group.GroupChange;
import io.mq.core.message.topic.TopicConfig;
import io.mq.core.message.topic.TopicSetting;
import io.mq.core.queue.lease.Selection;
import io.mq.core.queue.lease.WorkRequest;
import io.mq.core.simulation.TrustedUser;
import io.mq.core.state.group.GroupRecords;
import io.mq.core.state.part.FeatureLevel;
import io.mq.core.state.table.StateImage;
import io.mq.core.state.table.StateTable;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FeatureLevelTest {

    private static final String MASTER_KEY = "mq.encryption.master-key";

    @TempDir
    private Path root;

    private BrokerFixture fixture;

    @BeforeEach
    void setUp() {
        fixture = new BrokerFixture(root);
    }

    @AfterEach
    void tearDown() throws IOException {
        fixture.close();
    }

    @Test
    void newNodeHasNewestLevelBeforeAndAfterRestart() throws IOException {
        fixture.start();
        assertThat(described().featureLevel()).isEqualTo(FeatureLevels.NEWEST);

        fixture.restart();

        assertThat(described().featureLevel()).isEqualTo(FeatureLevels.NEWEST);
    }

    @Test
    void oldLevelIsKeptUntilUpgradeIsFinished() throws IOException {
        startWithDataOfTheFirstLevel();
        assertThat(described().featureLevel()).isEqualTo(FeatureLevels.FIRST);
        assertThat(described().featureLevelKnown()).isEqualTo(FeatureLevels.NEWEST);

        assertThat(fixture.broker().cluster().upgrade().join().featureLevel()).isEqualTo(FeatureLevels.NEWEST);

        fixture.restart();
        assertThat(described().featureLevel()).isEqualTo(FeatureLevels.NEWEST);
    }

    @Test
    void upgradeFinishesAutomaticallyAfterDelay() throws IOException {
        fixture.set("mq.upgrade-delay", "0s");
        startWithDataOfTheFirstLevel();
        await().until(() -> described().featureLevel() == FeatureLevels.NEWEST);
    }

    @Test
    void masterKeySkipsUpgradeDelayIfOldLevelLacksEncryption() throws IOException {
        storeDataOfLevel(FeatureLevels.FIRST);
        fixture.set(MASTER_KEY, "00".repeat(32)).start();

        await().until(() -> described().featureLevel() == FeatureLevels.NEWEST);
    }

    @Test
    @Tag("slow")
    void masterKeyKeepsUpgradeDelayIfOldLevelSupportsEncryption() throws IOException {
        storeDataOfLevel(FeatureLevels.PAYLOADS);
        fixture.set(MASTER_KEY, "00".repeat(32)).start();

        // The broker considers raising the feature level once a second, so watch the level for several seconds.
        await().during(Duration.ofSeconds(3))
                .atMost(Duration.ofMinutes(1))
                .until(() -> described().featureLevel() == FeatureLevels.PAYLOADS);
    }

    @Test
    void featuresForJakartaMessagingWaitForTheUpgrade() throws IOException {
        storeDataOfLevel(FeatureLevels.RELEASE_0_4 - 1);
        Broker broker = fixture.start();
        TopicConfig deleteSettled = TopicConfig.DEFAULTS.with(TopicSetting.DELETE_SETTLED, true);
        WorkRequest request = new WorkRequest("topic", "workers", "w", "test", Optional.empty());
        Function<Selection, CompletableFuture<?>> receive =
                selection -> broker.queues().receive(request.withSelection(selection), 1, Duration.ZERO);
        List<Supplier<CompletableFuture<?>>> calls = List.of(
                () -> broker.connections().open("ann", 1, false),
                () -> broker.topics().create("queue", 1, deleteSettled),
                () -> broker.topics().alter("topic", 0, deleteSettled),
                () -> broker.groups().configurer().alter("strict", Destinations.settings("jms:a = 1", 0)),
                () -> receive.apply(Selection.parse("a = 1", false, false)),
                () -> receive.apply(Selection.parse("", true, false)),
                () -> receive.apply(Selection.parse("", false, true)));

        assertThat(calls)
                .allSatisfy(call -> assertThatThrownBy(() -> call.get().join())
                        .matches(failure -> Failures.hasReason(failure, Reason.UPGRADE_UNFINISHED)));
        assertThat(List.of("workers", "strict")).noneMatch(broker::knowsGroup);

        broker.cluster().upgrade().join();
        calls.forEach(call -> call.get().join());
    }

    @Test
    void unlimitedAttemptsAndReservedNamesWaitForTheUpgrade() throws IOException {
        storeDataOfLevel(FeatureLevels.RELEASE_0_4);
        Broker broker = fixture.start();
        Supplier<CompletableFuture<?>> unlimited =
                () -> broker.groups().configurer().alter("patient", Destinations.settings("", -1));
        Consumer<String> ensure = name -> broker.connections()
                .destinations()
                .ensure(new TrustedUser("ann", broker), name, name, Optional.empty(), true)
                .join();

        ensure.accept("before");
        assertThatThrownBy(() -> unlimited.get().join())
                .matches(failure -> Failures.hasReason(failure, Reason.UPGRADE_UNFINISHED));

        broker.cluster().upgrade().join();
        ensure.accept("after");
        unlimited.get().join();
        fixture.restart();

        assertThat(List.of("before", "after"))
                .map(name -> fixture.broker().topics().describe(name).topic().config())
                .map(config -> config.get(TopicSetting.DESTINATION).orElse("none"))
                .containsExactly("none", "topic://after");
    }

    /** A node of 0.4.0 would drop these fields when it copies the message, for example to a dead letter. */
    @Test
    void extendedRecordFieldsWaitForTheUpgrade() throws IOException {
        storeDataOfLevel(FeatureLevels.RELEASE_0_4);
        Broker broker = fixture.start();
        Record plain = Records.record("k", "v");
        Function<Record, Stream<Supplier<CompletableFuture<?>>>> publishes = record -> Stream.of(
                () -> broker.publisher()
                        .publish(new PublishRequest("topic", OptionalInt.empty(), record, false, Optional.empty())),
                () -> broker.batchPublisher()
                        .publish(
                                "topic",
                                OptionalInt.empty(),
                                RecordBatch.of(List.of(plain, record)),
                                Optional.empty()));
        List<Supplier<CompletableFuture<?>>> calls = Stream.of(
                        Record.tombstone(Records.bytes("k")),
                        plain.withCreateTime(1),
                        plain.withHeaders(List.of(Header.of("h", null))))
                .flatMap(publishes)
                .toList();

        publishes.apply(plain).forEach(call -> call.get().join());
        assertThat(calls)
                .allSatisfy(call -> assertThatThrownBy(() -> call.get().join())
                        .matches(failure -> Failures.hasReason(failure, Reason.UPGRADE_UNFINISHED)));
        broker.cluster().upgrade().join();
        calls.forEach(call -> call.get().join());
    }

    @Test
    void groupSettingsKeepTheReleasedLayoutsUntilTheUpgrade() throws IOException {
        storeDataOfLevel(FeatureLevels.RELEASE_0_5);
        fixture.start();
        String plain = "0a515545554500e0d403140ad00fc0cf2400a001";

        assertThat(rowAfterLimiting(0)).isEqualTo(plain);
        assertThat(rowAfterLimiting(3)).isEqualTo("0c4c494d495453000600" + plain);

        fixture.broker().cluster().upgrade().join();

        assertThat(rowAfterLimiting(4)).isEqualTo("000402021608");
        assertThat(rowAfterLimiting(0)).isEqualTo("00020202");
    }

    /** Sets a group's concurrency limit, restarts, and returns the bytes of the group's settings in the checkpoint. */
    private String rowAfterLimiting(int concurrency) throws IOException {
        fixture.broker()
                .groups()
                .configurer()
                .alter("g", new GroupChange().limits(0, concurrency).build())
                .join();
        fixture.restart();
        StoredGroupSettings row =
                fixture.store().load().rows(GroupRecords.SETTINGS).get("g");
        return HexFormat.of().formatHex(Packer.pack(row::pack).array());
    }

    private void startWithDataOfTheFirstLevel() throws IOException {
        storeDataOfLevel(FeatureLevels.FIRST);
        fixture.start();
    }

    private void storeDataOfLevel(long level) throws IOException {
        fixture.start();
        fixture.create("topic", 1);
        fixture.close();
        StateImage saved = fixture.store().load();
        Map<StateTable<?, ?>, Map<?, ?>> tables = new HashMap<>(saved.tables());
        tables.remove(FeatureLevel.NUMBERS);
        if (level > FeatureLevels.FIRST) {
            tables.put(FeatureLevel.NUMBERS, Map.of(FeatureLevel.LEVEL, level));
        }
        fixture.replace(new StateImage(saved.applied(), saved.nextTopicId(), tables));
    }

    private ClusterDescription described() {
        return fixture.broker().cluster().describe().join();
    }
}
