package io.mq.cluster.shard;

import static io.mq.core.broker.shard.ShardDataFixture.NOW;
import static io.mq.core.broker.shard.ShardDataFixture.SEGMENT_BYTES;
import static io.mq.core.error.ExpectedErrors.type;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.mq.cluster.peer.NodeRequest;
import io.mq.cluster.peer.Peers;
import io.mq.core.broker.shard.Barriers;
import io.mq.core.broker.shard.BrokerPlatform;
import io.mq.core.broker.shard.RaftJournalSource;
import io.mq.core.broker.shard.Shard;
import io.mq.core.broker.shard.ShardData;
import io.mq.core.broker.shard.ShardDataFixture;
import io.mq.core.broker.shard.Shards;
import io.mq.core.broker.tier.Tiering;
import io.mq.core.checkpoint.InMemoryCheckpointStore;
import io.mq.core.cluster.Leadership;
import io.mq.core.command.Command;
import io.mq.core.command.FeatureLevels;
import io.mq.core.command.RaiseLevelCommand;
import io.mq.core.command.store.AddTieredSegmentCommand;
import io.mq.core.command.store.BeginStoreEpochCommand;
import io.mq.core.command.topic.CreateTopicCommand;
import io.mq.core.encryption.Keyring;
import io.mq.core.file.DiskFile;
import io.mq.core.file.ForwardingDisk;
import io.mq.core.file.SimulatedDisk;
import io.mq.core.journal.JournalListener;
import io.mq.core.journal.RaftJournalConfig;
import io.mq.core.journal.SimulatedRaftLog;
import io.mq.core.message.PartitionId;
import io.mq.core.message.topic.TieredSegment;
import io.mq.core.message.topic.TopicConfig;
import io.mq.core.objectstore.History;
import io.mq.core.objectstore.MemoryObjectStore;
import io.mq.core.state.table.StateImage;
import io.mq.core.storage.LogTier;
import io.mq.core.storage.cache.SegmentNotCachedException;
import io.mq.core.storage.segment.LogCursor;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests a fetcher and a server on simulated disks, with a simulated clock. */
class RaftSnapshotFetchTest {

    private final SimulatedRaftLog log = new SimulatedRaftLog();
    private final MemoryObjectStore objects = new MemoryObjectStore();
    private final AtomicLong nanos = new AtomicLong();
    private final Node sender = new Node(new SimulatedDisk(), StateImage.EMPTY);
    private final RaftSnapshotServer server = new RaftSnapshotServer(sender.data, nanos::get);
    private Node receiver = new Node(new SimulatedDisk(), StateImage.EMPTY);
    private RaftSnapshotFetcher fetcher;
    private Tiering tiering;
    private PartitionId partition;
    private int segmentReadsLeft = Integer.MAX_VALUE;

    private final class Node {
        final SimulatedDisk disk;
        final InMemoryCheckpointStore store;
        final ShardDataFixture fixture;
        final ShardData data;
        SimulatedRaftLog.Member member;
        volatile Consumer<Path> onOpen = file -> {};

        Node(SimulatedDisk disk, StateImage saved) {
            this.disk = disk;
            store = new InMemoryCheckpointStore(saved);
            ForwardingDisk observed = new ForwardingDisk(disk) {
                @Override
                public DiskFile open(Path file) throws IOException {
                    onOpen.accept(file);
                    return super.open(file);
                }
            };
            RaftJournalSource journals = new RaftJournalSource(
                    new RaftJournalConfig(32 << 10, 8 << 10, 1 << 20, 4),
                    JournalListener.NONE,
                    checkpoint -> replica -> member = log.join(replica, checkpoint),
                    Thread::new);
            fixture = ShardDataFixture.open(observed, store, journals);
            data = fixture.data();
        }
    }

    @BeforeEach
    void fallBehind() throws IOException {
        sender.member.lead();
        commit(new RaiseLevelCommand(FeatureLevels.NEWEST));
        commit(new BeginStoreEpochCommand(7));
        partition = commit(new CreateTopicCommand("t", 1, TopicConfig.DEFAULTS, SEGMENT_BYTES, NOW))
                .topic()
                .partition(0);
        publish(60);
        replay();
        publish(30);
        startReceiver();
    }

    private void startReceiver() throws IOException {
        ShardData data = receiver.data;
        Peers peers = (Peers) Proxy.newProxyInstance(
                Peers.class.getClassLoader(),
                new Class<?>[] {Peers.class},
                (proxy, method, arguments) -> answer(NodeRequest.decode((byte[]) arguments[1])));
        fetcher = new RaftSnapshotFetcher(
                () -> peers, "0", receiver.fixture.directory(), data, Long.MAX_VALUE, nanos::get);
        Shard shard = new Shard(0, data, data.journal(), Leadership.ALONE, new Barriers(data.journal()));
        Keyring keyring = new Keyring(List.of(), new Random(1));
        tiering = Tiering.open(
                new Tiering.Config(Path.of("/cache"), 1 << 20, 0, keyring, Duration.ofHours(1)),
                new Shards(List.of(shard), true),
                new BrokerPlatform(new SimulatedDisk(), () -> NOW, nanos::get, null, null, null, null),
                Optional.of(objects));
    }

    private CompletableFuture<byte[]> answer(NodeRequest request) throws IOException {
        if (request instanceof NodeRequest.ReadSnapshot read) {
            return read.piece() > 0 && read.offset() != 1 && segmentReadsLeft-- <= 0
                    ? CompletableFuture.failedFuture(new IOException("unreachable"))
                    : CompletableFuture.completedFuture(server.read(read));
        }
        return CompletableFuture.completedFuture(
                request instanceof NodeRequest.OpenSnapshot ? server.serve().encoded() : new byte[0]);
    }

    @AfterEach
    void close() throws IOException {
        tiering.close();
        receiver.fixture.close();
        sender.fixture.close();
    }

    private <T> T commit(Command<T> command) {
        return sender.data.journal().submit(command).join();
    }

    private void publish(int count) {
        for (int i = 0; i < count; i++) {
            commit(ShardDataFixture.append(partition, ".".repeat(200)));
        }
    }

    private void replay() throws IOException {
        receiver.disk.setCapacity(1 << 30);
        receiver.member.deliver(Integer.MAX_VALUE);
        receiver.data.checkpoint();
    }

    /** Returns whether a snapshot has been installed. */
    private boolean fetch(int segmentReads) {
        segmentReadsLeft = segmentReads;
        var _ = fetcher.fetch("n1", receiver.member.replica(), Runnable::run);
        return fetcher.installed() > 0;
    }

    /** Has the sender tier and evict three segments, fills the receiver's disk, and returns the oldest file. */
    private Path tierAndFillDisk() throws IOException {
        LogTier tier = sender.fixture.log(partition).tier();
        List<LogTier.Pending> files = tier.pending().subList(0, 3);
        for (LogTier.Pending file : files) {
            byte[] bytes = sender.disk.content(file.file());
            CRC32C crc = new CRC32C();
            crc.update(bytes);
            TieredSegment row = new TieredSegment(
                    partition, file.baseOffset(), file.endOffset(), bytes.length, 0, 0, false, (int) crc.getValue());
            objects.objects.put(new History(7).key(row.objectName()), bytes);
            commit(new AddTieredSegmentCommand(row));
            tier.evict(row);
        }
        receiver.disk.setCapacity(receiver.disk.usedBytes() + 1500);
        return files.get(0).file();
    }

    private void assertReadable(long offset) {
        await().atMost(Duration.ofMinutes(1))
                .ignoreExceptionsMatching(type(SegmentNotCachedException.class))
                .until(() -> !receiver.fixture
                        .log(partition)
                        .read(new LogCursor(offset), 1)
                        .isEmpty());
    }

    @Test
    void tieredSegmentsMakeRoom() throws IOException {
        tierAndFillDisk();
        assertThat(fetch(100)).isTrue();
        assertReadable(0);
    }

    @ParameterizedTest
    @ValueSource(strings = {"corrupt", "unreachable", "conflict", "room"})
    void copyStaysWithoutProofOrNeed(String cause) throws IOException {
        Path oldest = tierAndFillDisk();
        switch (cause) {
            case "corrupt" -> objects.objects.firstEntry().getValue()[100]++;
            case "unreachable" -> objects.setReachable(false);
            case "conflict" -> objects.objects.put("writers/" + new History(7) + "/conflict", new byte[0]);
            default -> receiver.disk.setCapacity(1 << 30);
        }
        assertThat(fetch(0)).isFalse();
        assertThat(receiver.disk.size(oldest)).isPositive();
    }

    @ParameterizedTest
    @CsvSource({"false, false", "false, true", "true, false", "true, true"})
    void erasedCopyIsReadFromTheStoreAfterAnAbandonedFetch(boolean isKilled, boolean isReplayed) throws IOException {
        Path oldest = tierAndFillDisk();
        assertThat(fetch(0)).isFalse();
        assertThat(receiver.disk.size(oldest)).isZero();
        if (isKilled) {
            SimulatedDisk left = receiver.disk.afterPowerCut(SimulatedDisk.Survival.NOTHING, new Random(1));
            tiering.close();
            receiver.fixture.close();
            receiver = new Node(left, receiver.store.load());
            startReceiver();
        }
        if (isReplayed) {
            replay();
        } else {
            assertThat(fetch(100)).isTrue();
        }
        assertThat(receiver.disk.exists(oldest)).isEqualTo(isKilled && isReplayed);
        assertReadable(0);
        assertReadable(89);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void leftoversAreDeletedAfterCatchingUpUnlessAccepted(boolean isAccepted) throws IOException {
        Path incoming = receiver.fixture.directory().incoming();
        fetcher.deleteLeftovers(() -> true, Runnable::run);
        assertThat(fetch(2)).isFalse();
        fetcher.deleteLeftovers(() -> true, Runnable::run);
        replay();
        fetcher.deleteLeftovers(() -> false, Runnable::run);
        List<Runnable> queued = new ArrayList<>();
        fetcher.deleteLeftovers(() -> true, queued::add);
        assertThat(receiver.disk.exists(incoming)).isTrue();
        if (isAccepted) {
            receiver.disk.create(incoming.resolve("complete")).close();
        }
        queued.forEach(Runnable::run);
        assertThat(receiver.disk.exists(incoming)).isEqualTo(isAccepted);
    }

    @Test
    void retryDoesNotVerifyAgain() {
        List<Path> opened = new ArrayList<>();
        Path oldest = receiver.fixture.log(partition).tier().pending().get(0).file();
        receiver.onOpen = opened::add;
        assertThat(fetch(0)).isFalse();
        int withVerification = Collections.frequency(opened, oldest);
        opened.clear();
        assertThat(fetch(0)).isFalse();
        assertThat(Collections.frequency(opened, oldest)).isLessThan(withVerification);
    }

    @Test
    void snapshotStaysOpenDuringALongVerification() {
        publish(300);
        receiver.onOpen = file -> {
            nanos.addAndGet(Duration.ofSeconds(3).toNanos());
            server.deleteExpired();
        };
        assertThat(fetch(100)).isTrue();
        assertThat(sender.data.checkpointer().hasOpenSnapshots()).isTrue();
    }
}
