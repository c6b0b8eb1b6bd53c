package io.mq.core.broker.tier;

import static io.mq.core.error.ExpectedErrors.reason;
import static io.mq.core.error.ExpectedErrors.type;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.mq.core.backup.SnapshotJob;
import io.mq.core.broker.Broker;
import io.mq.core.broker.BrokerFixture;
import io.mq.core.broker.backup.SnapshotJobs;
import io.mq.core.broker.backup.Snapshots;
import io.mq.core.error.Reason;
import io.mq.core.file.SimulatedDisk;
import io.mq.core.file.SimulatedDisk.Survival;
import io.mq.core.message.group.GroupChange;
import io.mq.core.message.group.GroupRecord;
import io.mq.core.message.topic.TopicConfig;
import io.mq.core.message.topic.TopicSetting;
import io.mq.core.objectstore.MemoryObjectStore;
import io.mq.core.objectstore.ObjectStoreException;
import io.mq.core.queue.Trims;
import io.mq.core.queue.lease.LeasedBatch;
import io.mq.core.queue.lease.WorkRequest;
import io.mq.core.state.log.Logs;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests uploads, evictions and their failures in a whole broker. */
@Tag("slow")
class TieringTest {

    private static final String KEYS = "01".repeat(32) + ",spare " + "02".repeat(32);
    private static final Duration LOCAL_RETENTION = Duration.ofHours(1);

    private final SimulatedDisk disk = new SimulatedDisk();
    private final MemoryObjectStore store = new MemoryObjectStore();
    private final BrokerFixture fixture = new BrokerFixture(Path.of("/mq"), disk)
            .withObjectStore(store)
            .set("mq.retention.interval", "100ms")
            .set("mq.topic.retention", "30d")
            .set("mq.store.cleanup-interval", "100ms");
    private final List<String> published = new ArrayList<>();

    @BeforeEach
    void writeFourSegments() {
        fixture.start();
        fixture.create("t", 1);
        for (int i = 0; i < 4; i++) {
            published.add(Integer.toString(i).repeat(40_000));
            fixture.publish("t", published.get(i));
        }
    }

    @AfterEach
    void close() throws IOException {
        fixture.close();
    }

    private void setLocalRetention(Duration span) {
        fixture.broker()
                .topics()
                .alter("t", 1, TopicConfig.DEFAULTS.withLocalRetention(span))
                .join();
    }

    private static void eventually(Callable<Boolean> condition) {
        await().atMost(Duration.ofMinutes(1)).until(condition);
    }

    /** Keeps advancing the clock, because the delay may begin after the problem has been reported. */
    private void afterRetryDelay(Callable<Boolean> condition) {
        eventually(() -> {
            fixture.passNanoTime(Duration.ofSeconds(3));
            return condition.call();
        });
    }

    private void upload() {
        setLocalRetention(LOCAL_RETENTION);
        eventually(() -> fixture.broker().tierStatus().pendingBytes() == 0);
    }

    private void uploadAndEvict() {
        upload();
        fixture.passTime(LOCAL_RETENTION);
        eventually(() -> localSegments().size() <= 1);
    }

    private List<Path> localSegments() {
        return disk.files().stream()
                .filter(file -> file.toString().matches(".*/topics/.*[.]log"))
                .sorted()
                .toList();
    }

    private List<String> objects() {
        return store.objects.keySet().stream()
                .filter(key -> key.contains("/tier/"))
                .toList();
    }

    private void awaitProblem(String text) {
        eventually(
                () -> fixture.broker().status().health().problems().toString().contains(text));
        assertThat(fixture.broker().status().health().isReady()).isTrue();
    }

    private void assertHealthyAndComplete() {
        eventually(() -> !fixture.broker().tierStatus().isFailing());
        List<String> read = new ArrayList<>();
        while (read.size() < published.size()) {
            read.addAll(fixture.fetch("t", 0, read.size()));
        }
        assertThat(read).isEqualTo(published);
        assertThat(fixture.broker().status().corruptionCount()).isZero();
    }

    @Test
    void messagesOutlastTheSettingsAndExpireFromTheStore() throws IOException {
        long bytes = fixture.broker().topics().describe("t").bytes();
        uploadAndEvict();
        setLocalRetention(TopicConfig.FOREVER);

        fixture.withoutObjectStore().restart();
        awaitProblem("set mq.store.url");
        assertThatThrownBy(() -> fixture.fetch("t", 0, 0)).hasMessageContaining("set mq.store.url");
        assertThat(fixture.fetch("t", 0, 3)).hasSize(1);

        fixture.withObjectStore(store).restart();
        assertHealthyAndComplete();
        assertThat(fixture.broker().topics().describe("t").bytes()).isEqualTo(bytes);

        fixture.passTime(Duration.ofDays(365));
        eventually(() -> objects().isEmpty());
    }

    @Test
    void unreachableStoreDelaysUploadsAndReads() throws IOException {
        store.setReachable(false);
        setLocalRetention(LOCAL_RETENTION);
        awaitProblem("cannot upload");
        store.setReachable(true);
        uploadAndEvict();

        store.setReachable(false);
        fixture.restart();
        assertThatThrownBy(() -> fixture.fetch("t", 0, 0)).hasMessageContaining("unreachable");
        awaitProblem("cannot download");
        store.setReachable(true);
        assertHealthyAndComplete();
    }

    @Test
    void replacedStoreIsFilledAgainFromTheLocalCopies() {
        upload();
        List<String> keys = objects();

        store.objects.clear();

        eventually(() -> objects().equals(keys));
    }

    @Test
    void copyThatWasEncryptedAfterItsUploadRepairsTheObject() throws IOException {
        upload();
        List<String> keys = objects();
        fixture.set("mq.encryption.master-key", KEYS)
                .set("mq.checkpoint.interval", "100ms")
                .restart();
        eventually(() -> fixture.broker().status().encryption().plainBytes().orElse(-1) == 0);

        store.objects.keySet().removeAll(keys);

        eventually(() -> objects().containsAll(keys));
    }

    @Test
    void corruptObjectIsRepairedBeforeItsCopyIsEvicted() {
        upload();
        String key = objects().get(1);
        byte[] sound = store.objects.get(key).clone();
        store.objects.get(key)[9000] ^= 1;

        fixture.passTime(LOCAL_RETENTION);

        eventually(() -> localSegments().size() == 1);
        assertThat(store.objects.get(key)).isEqualTo(sound);
    }

    @Test
    void objectThatCannotBeRepairedKeepsOnlyItsOwnCopy() throws IOException {
        upload();
        List<Path> files = localSegments();
        store.hook = (method, key) -> {
            if (method.equals("put")) {
                throw new ObjectStoreException("the store is full");
            }
        };
        store.objects.put(objects().get(0), new byte[100]);

        fixture.passTime(LOCAL_RETENTION);

        awaitProblem("the store is full");
        eventually(() -> localSegments().equals(List.of(files.get(0), files.get(3))));
        store.setReachable(true);
        fixture.restart();
        eventually(() -> localSegments().size() == 1);
        assertHealthyAndComplete();
    }

    @Test
    void objectIsRepairedFromASnapshotOfItsStart() {
        snapshot();
        fixture.publish("t", "appended to the fourth segment");
        fixture.publish("t", published.get(0));
        uploadAndEvict();
        String key = objects().get(3);
        byte[] sound = store.objects.get(key).clone();
        store.objects.get(key)[9000] ^= 1;
        snapshot();

        fixture.broker().snapshots().verify(Optional.empty(), true);

        eventually(() -> Arrays.equals(store.objects.get(key), sound));
    }

    @Test
    void objectIsRepairedFromTheCache() throws IOException {
        uploadAndEvict();
        // Without the restart, the tail cache would serve the reads.
        fixture.restart();
        assertHealthyAndComplete();
        String key = objects().get(1);

        byte[] sound = store.objects.remove(key);

        eventually(() -> Arrays.equals(store.objects.get(key), sound));
    }

    @Test
    void damagedObjectAndDamagedLocalCopyRepairEachOtherWithoutARead() throws IOException {
        fixture.set("mq.storage.scrub-bytes-per-second", "0").restart();
        fixture.publish("t", "appended to the fourth segment");
        fixture.publish("t", published.get(0));
        upload();
        String key = objects().get(3);
        byte[] sound = store.objects.get(key).clone();
        store.objects.get(key)[sound.length - 1] ^= 1;
        disk.flipBit(localSegments().get(3), 9000);

        fixture.passTime(LOCAL_RETENTION);

        eventually(() -> Arrays.equals(store.objects.get(key), sound));
    }

    @Test
    void soundBatchesOfACorruptObjectStayReadable() throws IOException {
        fixture.publish("t", "appended to the fourth segment");
        fixture.publish("t", published.get(0));
        uploadAndEvict();
        fixture.restart();
        store.objects.get(objects().get(3))[9000] ^= 1;

        awaitMessage(4, "appended to the fourth segment");

        awaitProblem("offsets 3 to 3: no sound copy");
        fixture.restart();
        awaitMessage(4, "appended to the fourth segment");
    }

    @Test
    void plaintextSnapshotReplacesALostEncryptedObject() throws IOException {
        snapshot();
        fixture.set("mq.encryption.master-key", KEYS)
                .set("mq.checkpoint.interval", "100ms")
                .restart();
        uploadAndEvict();

        store.objects.remove(objects().get(1));

        awaitMessage(1, published.get(1));
        eventually(() -> fixture.broker().status().encryption().plainBytes().equals(OptionalLong.of(0)));
    }

    private void awaitMessage(long offset, String payload) {
        await().atMost(Duration.ofMinutes(1))
                .ignoreExceptionsMatching(
                        reason(Reason.CORRUPT_DATA, Reason.STORE_UNAVAILABLE).or(type(IOException.class)))
                .until(() -> fixture.fetch("t", 0, offset).get(0).equals(payload));
    }

    @Test
    void storeWithoutAnyObjectIsMarkedUntilItHasAll() throws IOException {
        uploadAndEvict();
        MemoryObjectStore other = new MemoryObjectStore();
        fixture.withObjectStore(other).restart();
        eventually(() ->
                other.objects.lastEntry() != null && other.objects.lastKey().endsWith("/incomplete"));

        other.objects.putAll(store.objects);

        eventually(() -> !other.objects.lastKey().endsWith("/incomplete"));
    }

    @Test
    void uploadsAreFollowedByANewMarker() throws IOException {
        fixture.set("mq.store.cleanup-interval", "1d").restart();
        snapshot();
        Set<String> before = Set.copyOf(store.objects.tailMap("writers/").keySet());

        upload();

        eventually(() -> !before.containsAll(store.objects.tailMap("writers/").keySet()));
    }

    private SnapshotJob snapshot() {
        return SnapshotJobs.finished(
                fixture.broker().snapshots(), fixture.broker().snapshots().create(false));
    }

    @Test
    void evictedSegmentIsRepairedFromTheSnapshotThatPruningKeeps() {
        snapshot();
        uploadAndEvict();
        snapshot();
        String key = objects().get(1);
        byte[] sound = store.objects.get(key).clone();
        store.objects.get(key)[9000] ^= 1;

        Snapshots snapshots = fixture.broker().snapshots();
        assertThat(SnapshotJobs.finished(snapshots, snapshots.prune(OptionalInt.of(1)))
                        .pruned())
                .isEmpty();

        eventually(() -> Arrays.equals(store.objects.get(key), sound));
        eventually(() -> snapshots.status().problem().isEmpty());
    }

    @Test
    void snapshotWithoutALostSegmentIsSavedButFails() {
        uploadAndEvict();
        String key = objects().get(1);
        byte[] sound = store.objects.remove(key);

        SnapshotJob job = snapshot();

        assertThat(job.error().orElseThrow()).hasMessageContaining("--allow-loss");
        assertThat(store.objects).containsKey("manifests/" + job.snapshot().orElseThrow());
        store.objects.put(key, sound);
        eventually(() -> fixture.broker().status().health().problems().isEmpty());
    }

    @Test
    void cloneAndOriginalDeleteNothingUntilTheConflictIsCleared() throws IOException {
        uploadAndEvict();
        fixture.close();
        try (BrokerFixture clone =
                new BrokerFixture(Path.of("/mq"), disk.afterPowerCut(Survival.NOTHING, new Random(1)))) {
            clone.withObjectStore(store).store().replace(fixture.store().load());
            Set<String> before = Set.copyOf(store.objects.keySet());
            fixture.start();
            eventually(() -> !before.containsAll(store.objects.keySet()));

            clone.start();
            for (Broker broker : List.of(clone.broker(), fixture.broker())) {
                broker.topics().delete("t").join();
                SnapshotJob prune = SnapshotJobs.finished(
                        broker.snapshots(), broker.snapshots().prune(OptionalInt.empty()));
                assertThat(prune.error().orElseThrow()).hasMessageContaining("another writer");
            }
            awaitProblem("another writer");
            assertThat(objects()).hasSize(3);
        }
        store.objects.keySet().removeIf(key -> key.startsWith("writers/"));
        eventually(() -> objects().isEmpty());
    }

    @Test
    void objectBeyondTheEndOfALogShowsAnotherWriter() {
        upload();
        store.objects.put(objects().get(0).replace("00-1-", "04-5-"), new byte[1]);

        awaitProblem("another writer");
    }

    @Test
    void lowDiskEvictsBeforeTheLocalRetentionHasPassed() {
        upload();
        assertThat(localSegments()).hasSize(4);
        disk.setCapacity(100 << 20);
        eventually(() -> localSegments().size() == 1);
        assertHealthyAndComplete();
    }

    @Test
    void corruptSegmentStaysLocalAndLaterOnesAreTiered() throws IOException {
        List<Path> files = localSegments();
        disk.flipBit(localSegments().get(0), 9000);
        setLocalRetention(LOCAL_RETENTION);
        awaitProblem("cannot upload");
        assertThat(fixture.broker().tierStatus().bytes()).isZero();
        assertThat(fixture.broker().status().corruptionCount()).isPositive();

        fixture.passTime(LOCAL_RETENTION);

        afterRetryDelay(() -> localSegments().equals(List.of(files.get(0), files.get(3))));
        assertThat(objects()).hasSize(2);
        assertThat(snapshot().problems()).anyMatch(text -> text.contains("lacks messages"));
        fixture.close();
        disk.flipBit(files.get(0), 9000);
        fixture.start();
        assertHealthyAndComplete();
        assertThat(snapshot().problems()).isEmpty();
        Trims.trim(fixture.broker(), "t", 1);
        eventually(() -> localSegments().size() == 1);
    }

    @Test
    void emptyCopyDoesNotPassForTheObjectOfALostSegment() throws IOException {
        Path first = localSegments().get(0);
        fixture.close();
        disk.delete(first);
        fixture.set("mq.checkpoint.interval", "100ms").start();
        setLocalRetention(LOCAL_RETENTION);
        awaitProblem("cannot upload");
        afterRetryDelay(() -> fixture.store().load().rows(Logs.TIERED).size() == 3);
        fixture.close();
        disk.delete(first);
        fixture.start();
        snapshot();

        fixture.restart();

        WorkRequest request = new WorkRequest("t", "workers", "w", "test", Optional.empty());
        eventually(() -> {
            fixture.passNanoTime(Duration.ofSeconds(1));
            return fixture.broker()
                    .queues()
                    .receive(request, 1, Duration.ZERO)
                    .thenCompose(LeasedBatch::open)
                    .handle((messages, failure) -> failure == null && !messages.isEmpty())
                    .join();
        });
        assertThat(objects()).hasSize(2);
    }

    @Test
    void plaintextIsEncryptedBeforeItsUpload() throws IOException {
        List<String> uploads = new CopyOnWriteArrayList<>();
        store.hook = (method, key) -> uploads.add(key);
        fixture.set("mq.encryption.master-key", KEYS)
                .set("mq.checkpoint.interval", "100ms")
                .restart();
        uploadAndEvict();
        assertThat(uploads).noneMatch(key -> key.contains("-p-"));
        assertHealthyAndComplete();

        fixture.broker().shredder().shred("t").join();
        eventually(() -> objects().isEmpty());
    }

    @Test
    void earlierPlaintextObjectsAreCountedAndPreventShredding() throws IOException {
        uploadAndEvict();
        long bytes = fixture.broker().tierStatus().bytes();
        fixture.set("mq.encryption.master-key", KEYS).restart();

        assertThat(fixture.broker().tierStatus().plainBytes()).isEqualTo(bytes);
        assertThatThrownBy(() -> fixture.broker().shredder().shred("t").join())
                .hasMessageContaining("no key protects them");
        assertHealthyAndComplete();
    }

    @Test
    void trimDeletesTieredObjects() {
        uploadAndEvict();

        assertThat(Trims.trim(fixture.broker(), "t", 2).bytes()).isBetween(80_000L, 81_000L);

        eventually(() -> objects().size() == 1);
        assertThat(fixture.fetch("t", 0, 2)).startsWith(published.get(2));
    }

    @Test
    void plaintextIsEncryptedForItsUploadEvenIfBackgroundEncryptionIsOff() throws IOException {
        upload();
        Path uploaded = localSegments().get(0);
        byte[] plain = disk.content(uploaded);
        fixture.set("mq.encryption.master-key", KEYS)
                .set("mq.encryption.bytes-per-second", "0")
                .set("mq.checkpoint.interval", "1h")
                .restart();
        for (String payload : List.copyOf(published)) {
            published.add(payload);
            fixture.publish("t", payload);
        }

        eventually(() -> objects().size() == 7);

        assertThat(objects().subList(3, 7)).allMatch(key -> key.contains("-e-"));
        assertThat(disk.content(uploaded)).isEqualTo(plain);
        assertHealthyAndComplete();
    }

    @Test
    void uploadThatKeepsWaitingForEncryptionIsReportedAndDoesNotPollTheStore() throws IOException {
        fixture.set("mq.encryption.master-key", KEYS)
                .set("mq.encryption.bytes-per-second", "0")
                .restart();
        CompletableFuture<Void> reached = new CompletableFuture<>();
        CompletableFuture<Void> released = new CompletableFuture<>();
        List<String> uploaderCalls = new CopyOnWriteArrayList<>();
        store.hook = (method, key) -> {
            if (Thread.currentThread().getName().startsWith("mq-tier-upload")) {
                uploaderCalls.add(method + " " + key);
            }
            if (method.equals("put") && !key.startsWith("writers/")) {
                reached.complete(null);
                released.join();
            }
        };
        try {
            fixture.broker().snapshots().create(false);
            eventually(reached::isDone);
            setLocalRetention(LOCAL_RETENTION);
            eventually(() -> {
                fixture.passNanoTime(Duration.ofMinutes(10));
                return fixture.broker()
                        .status()
                        .health()
                        .problems()
                        .toString()
                        .contains("topic 't', partition 0: the segment at offset 0 must be encrypted first");
            });
            assertThat(uploaderCalls).isEmpty();
        } finally {
            released.complete(null);
        }
        assertHealthyAndComplete();
    }

    @Test
    void deleteSettledPassesEvictedMessagesThatAFilterRejects() throws IOException {
        uploadAndEvict();
        fixture.restart();
        fixture.broker()
                .groups()
                .configurer()
                .alter(
                        "g",
                        new GroupChange()
                                .kind(GroupRecord.Kind.LOG)
                                .filter("a = 1")
                                .build(),
                        List.of("t"))
                .join();
        assertThat(fixture.broker().groups().describe("g").partitions().get(0).committed())
                .hasValue(0);

        fixture.broker()
                .topics()
                .alter("t", 1, TopicConfig.DEFAULTS.with(TopicSetting.DELETE_SETTLED, true))
                .join();

        eventually(() -> fixture.broker().topics().describe("t").messages() == 0);
    }
}
