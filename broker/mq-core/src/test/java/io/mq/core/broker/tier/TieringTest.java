package io.mq.core.broker.tier;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.mq.core.broker.BrokerFixture;
import io.mq.core.file.SimulatedDisk;
import io.mq.core.message.TopicConfig;
import io.mq.core.objectstore.MemoryObjectStore;
import io.mq.core.queue.Trims;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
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
    void copyStaysWhileThisNodeCannotSeeItsObject() {
        upload();
        String key = objects().get(1);
        byte[] object = store.objects.remove(key);
        fixture.passTime(Duration.ofDays(1));
        awaitProblem("cannot free local copies");
        awaitProblem("1 objects are missing");
        eventually(() -> localSegments().size() == 3);

        store.objects.put(key, object);
        eventually(() -> localSegments().size() == 1);
        fixture.passTime(Duration.ofMinutes(1));
        assertHealthyAndComplete();
    }

    @Test
    void copyStaysWhileItsObjectIsKnownToBeTruncated() throws IOException {
        upload();
        String key = objects().get(0);
        byte[] object = store.objects.put(key, new byte[100]);
        fixture.restart();
        awaitProblem("wrong size");

        fixture.passTime(LOCAL_RETENTION);
        awaitProblem("cannot free local copies");
        assertThat(localSegments()).hasSize(4);

        store.objects.put(key, object);
        eventually(() -> localSegments().size() == 1);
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
    void corruptSegmentIsNotUploaded() {
        disk.flipBit(localSegments().get(0), 9000);
        setLocalRetention(LOCAL_RETENTION);
        awaitProblem("cannot upload");
        assertThat(fixture.broker().tierStatus().bytes()).isZero();
        assertThat(fixture.broker().status().corruptionCount()).isPositive();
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
}
