package io.mq.core.broker.tier;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mq.core.broker.shard.Shard;
import io.mq.core.broker.shard.ShardDataFixture;
import io.mq.core.broker.shard.Shards;
import io.mq.core.checkpoint.InMemoryCheckpointStore;
import io.mq.core.checkpoint.OutgoingSnapshot;
import io.mq.core.cluster.Leadership;
import io.mq.core.command.Command;
import io.mq.core.command.encryption.UseMasterKeyCommand;
import io.mq.core.command.log.AdvanceLogStartCommand;
import io.mq.core.command.store.AddTieredSegmentCommand;
import io.mq.core.command.store.BeginStoreEpochCommand;
import io.mq.core.command.topic.CreateTopicCommand;
import io.mq.core.command.topic.DeleteTopicCommand;
import io.mq.core.file.SimulatedDisk;
import io.mq.core.message.PartitionId;
import io.mq.core.message.topic.TieredSegment;
import io.mq.core.message.topic.TopicConfig;
import io.mq.core.objectstore.MemoryObjectStore;
import io.mq.core.state.log.Logs;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests how tiered segments interact with commands, checkpoints and snapshots. */
class TierStateTest {

    private static final PartitionId PARTITION = new PartitionId(1, 0);

    private final SimulatedDisk disk = new SimulatedDisk();
    private final InMemoryCheckpointStore store = new InMemoryCheckpointStore();
    private final ShardDataFixture shard = ShardDataFixture.open(disk, store);
    private final Shards shards = new Shards(List.of(new Shard(0, shard.data(), Leadership.ALONE)), false);

    @BeforeEach
    void writeFourSegmentsOfOneRecord() throws IOException {
        submit(new CreateTopicCommand(
                "t", 1, TopicConfig.DEFAULTS, ShardDataFixture.SEGMENT_BYTES, ShardDataFixture.NOW));
        for (int i = 0; i < 4; i++) {
            submit(ShardDataFixture.append(PARTITION, "m".repeat(3000)));
        }
        shard.data().checkpoint();
    }

    @AfterEach
    void close() throws IOException {
        shard.close();
    }

    private <R> R submit(Command<R> command) {
        return shard.data().journal().submit(command).join();
    }

    private static TieredSegment segment(long offset, int crc) {
        return new TieredSegment(PARTITION, offset, offset + 1, 3100, 5, 6, false, crc);
    }

    private boolean add(long offset) {
        return submit(new AddTieredSegmentCommand(segment(offset, 0)));
    }

    private void addAndEvict(long offset) {
        assertThat(add(offset)).isTrue();
        shard.log(PARTITION).tier().evict(segment(offset, 0));
    }

    private long localSegments() {
        return disk.files().stream()
                .filter(file -> file.toString().matches(".*/topics/.*[.]log"))
                .count();
    }

    private boolean isDead(long offset, int crc) {
        return TierObjects.isDead(shards, segment(offset, crc).objectName());
    }

    @Test
    void nameDescribesTheSegment() {
        String name = "tier/1/0/00000000000000000002-3-5-6-p-fffffffe";
        assertThat(segment(2, -2).objectName()).isEqualTo(name);
        assertThat(TieredSegment.parse(name, 3100)).contains(segment(2, -2));
        assertThat(TieredSegment.parse(name.replace("/1/", "/99999999999/"), 3100))
                .isEmpty();
    }

    @Test
    void onlyTheNextCompleteSegmentIsAccepted() {
        assertThat(List.of(add(1), add(0), add(0), add(2), add(1), add(2), add(3)))
                .containsExactly(false, true, false, false, true, true, false);
    }

    @Test
    void plaintextIsRefusedOnceTheShardEncrypts() {
        submit(new UseMasterKeyCommand(7));
        assertThat(add(0)).isFalse();
    }

    @Test
    void localCopyStaysUntilACheckpointListsTheObject() throws IOException {
        addAndEvict(0);
        store.failWith(new IOException("no checkpoint"));
        assertThatThrownBy(shard.data()::checkpoint).isInstanceOf(IOException.class);
        shard.log(PARTITION).deleteObsolete();
        assertThat(localSegments()).isEqualTo(4);

        store.failWith(null);
        shard.data().checkpoint();
        assertThat(localSegments()).isEqualTo(3);
    }

    @Test
    void openSnapshotKeepsItsFilesAndTheNextOneHasOnlyTheLocalPart() throws IOException {
        try (OutgoingSnapshot open = shard.data().checkpointer().openSnapshot()) {
            addAndEvict(0);
            addAndEvict(1);
            shard.data().checkpoint();
            assertThat(localSegments()).isEqualTo(4).isEqualTo(open.pieces().size() - 1);
        }
        shard.data().checkpoint();
        try (OutgoingSnapshot next = shard.data().checkpointer().openSnapshot()) {
            assertThat(localSegments()).isEqualTo(2).isEqualTo(next.pieces().size() - 1);
        }
    }

    @Test
    void objectIsDeadOnlyIfItCanNeverBeUsed() throws IOException {
        add(0);
        add(1);
        assertThat(isDead(0, 0)).as("in use").isFalse();
        assertThat(isDead(2, 0)).as("not recorded yet").isFalse();
        assertThat(isDead(0, 1)).as("a former leader's upload").isTrue();
        assertThat(TierObjects.isDead(shards, "tier/9/0/0-1-5-6-p-00000000"))
                .as("unknown topic")
                .isFalse();

        submit(new AdvanceLogStartCommand(PARTITION, 1));
        shard.data().checkpoint();
        assertThat(isDead(0, 0)).as("expired").isTrue();
        assertThat(TierObjects.of(store.load())).containsExactly(TierObjects.of(segment(1, 0)));

        submit(new DeleteTopicCommand(1));
        shard.data().checkpoint();
        assertThat(isDead(2, 0)).as("topic deleted").isTrue();
        assertThat(store.load().rows(Logs.TIERED)).isEmpty();
    }

    private StoreWriters markedWriters(MemoryObjectStore objects) throws IOException {
        StoreWriters writers = new StoreWriters(objects, shards);
        writers.mark(submit(new BeginStoreEpochCommand(7)));
        return writers;
    }

    @Test
    void listingThatMissesTheLeadersChangeOfMarkerShowsNoReplacedStore() throws IOException {
        MemoryObjectStore objects = new MemoryObjectStore();
        StoreWriters writers = markedWriters(objects);
        String marker = objects.objects.pollFirstEntry().getKey();
        AtomicInteger listings = new AtomicInteger();
        objects.hook = (method, key) -> {
            if (listings.incrementAndGet() > 1) {
                objects.objects.put(marker, new byte[0]);
            }
        };

        assertThat(writers.hasLeaderMarker()).isTrue();
        assertThat(writers.replacements()).isZero();
    }

    @Test
    void emptyStateDuringAnInstallationShowsNoReplacedStore() throws IOException {
        StoreWriters writers = markedWriters(new MemoryObjectStore());
        shard.data().state().discard();

        assertThatThrownBy(writers::readMarkers).hasMessageContaining("history id");
        assertThat(writers.replacements()).isZero();
    }
}
