package io.mq.cluster.rollback;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.mq.core.file.SimulatedDisk;
import io.mq.core.file.SimulatedDisk.Survival;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RollbackDetectorTest {

    private static final Path DIRECTORY = Path.of("/data/raft");
    private static final String SELF = "n1.a";
    private static final String PEER = "n2.b";
    private static final byte[] NONE = {};

    private final Random random = new Random(1);
    private SimulatedDisk disk = new SimulatedDisk();
    private long nowMillis = 1_000_000;

    @Test
    void copyOfARunningNodeIsDetectedHoweverOftenItRestarts() throws IOException {
        RollbackDetector original = start(disk);
        newMark(original);
        SimulatedDisk copy = copy();
        byte[] lost = newMark(original);
        byte[] lostAfterRestart = newMark(start(disk));

        for (int i = 0; i < 2 * RollbackDetector.STARTS_MAX; i++) {
            RollbackDetector isolated = start(copy);
            isolated.advance();
            isolated.flush();
        }
        for (int i = 0; i < 3; i++) {
            newMark(start(copy));
        }

        assertDetects(start(copy), lost);
        assertDetects(start(copy), lostAfterRestart);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 5})
    void copyThatResumesWithItsMemoryCannotCatchUpOnItsOwn(int lostMarks) throws IOException {
        RollbackDetector original = resumeFromMemory();
        byte[] lost = NONE;
        for (int i = 0; i < lostMarks; i++) {
            lost = newMark(original);
        }

        RollbackDetector resumed = resumeFromMemory();
        nowMillis += 60_000;
        for (int i = 0; i < 10; i++) {
            resumed.advance();
            resumed.flush();
        }

        assertDetects(resumed, lost);
    }

    @Test
    void progressWithoutAPeerIsMarkedAfterTheNextComparison() throws IOException {
        RollbackDetector node = start(disk);
        byte[] mark = newMark(node);
        node.advance();
        node.flush();
        SimulatedDisk copy = copy();
        node.advance();
        node.flush();

        node.exchange(SELF, mark, PEER);
        node.flush();

        assertDetects(start(copy), node.exchange(SELF, mark, PEER));
    }

    @Test
    void copyFromBeforeTheFirstMarkIsDetected() throws IOException {
        SimulatedDisk copy = copy();

        assertDetects(start(copy), newMark(start(disk)));
    }

    @Test
    void killsPowerCutsAndFailedWritesNeverLookLikeARollback() throws IOException {
        byte[] remembered = NONE;
        int failures = 0;
        for (int round = 0; round < 1_000; round++) {
            disk.setHook((operation, path) -> {});
            RollbackDetector node = start(disk);
            disk.setHook((operation, path) -> {
                if (random.nextInt(3) == 0) {
                    throw new IOException("injected");
                }
            });
            for (int left = random.nextInt(3); left >= 0; left--) {
                node.exchange(SELF, remembered, PEER);
                node.advance();
                try {
                    node.flush();
                } catch (IOException e) {
                    failures++;
                }
                byte[] mark = node.exchange(SELF, remembered, PEER);
                remembered = mark.length > 0 ? mark : remembered;
            }
            if (random.nextBoolean()) {
                disk = disk.afterPowerCut(Survival.SOME, random);
            }
        }

        assertThat(failures).isPositive();
        assertThat(remembered).isNotEmpty();
    }

    @Test
    void fullDiskOnlyDelaysTheNextMark() throws IOException {
        byte[] mark = newMark(start(disk));
        disk.setCapacity(disk.usedBytes());

        RollbackDetector node = start(disk);
        assertThatIOException().isThrownBy(() -> newMark(node));
        assertThat(node.exchange(SELF, mark, PEER)).isEmpty();

        disk.setCapacity(Long.MAX_VALUE);
        node.flush();
        assertThat(node.exchange(SELF, mark, PEER)).isNotEmpty();
    }

    @Test
    void peerThatMissedMoreStartsThanAreKeptProvesNothing() throws IOException {
        byte[] ancient = newMark(start(disk));
        for (int i = 0; i <= RollbackDetector.STARTS_MAX; i++) {
            newMark(start(disk));
        }
        long bytes = disk.usedBytes();

        RollbackDetector node = start(disk);
        newMark(node);

        assertThat(node.exchange(SELF, ancient, PEER)).isNotEmpty();
        assertThat(disk.usedBytes()).isEqualTo(bytes);
    }

    @Test
    void marksOfTheMostRecentPeersSurviveAPowerCut() throws IOException {
        RollbackDetector node = start(disk);
        byte[] mark = new ProgressMark(1, 2, 3, 4).encoded();
        for (int i = 0; i < RollbackDetector.PEERS_MAX; i++) {
            node.remember(PEER, mark);
            node.remember("n3." + i, mark);
        }
        node.remember(PEER, NONE);
        node.flush();

        RollbackDetector restarted = start(disk.afterPowerCut(Survival.NOTHING, random));

        assertThat(restarted.markOf(PEER)).isEqualTo(mark);
        assertThat(restarted.markOf("n3.0")).isEmpty();
    }

    @Test
    void evidenceExpiresOnlyOnceTheNodeHasHelpedToElectALeader() throws IOException {
        SimulatedDisk copy = copy();
        byte[] lost = newMark(start(disk));
        RollbackDetector follower = start(copy);
        follower.settle();
        assertDetects(follower, lost);

        RollbackDetector voter = start(copy);
        voter.voted();
        voter.settle();
        voter.flush();

        assertThat(start(copy).exchange(SELF, lost, PEER)).isEmpty();
    }

    @Test
    void electionBeforeTheCopyHidesNothingEvenIfTheClockGoesBack() throws IOException {
        RollbackDetector original = start(disk);
        original.voted();
        original.settle();
        original.flush();
        SimulatedDisk copy = copy();
        nowMillis = 0;

        assertDetects(start(copy), newMark(original));
    }

    @Test
    void evidenceAboutTheOldPeerIdDoesNotAffectTheNewOne() throws IOException {
        RollbackDetector node = start(copy());
        byte[] lost = newMark(start(disk));
        assertDetects(node, lost);

        node.continueAs("n1.new");

        assertThatIOException().isThrownBy(() -> node.compare(SELF, lost, PEER));
        assertThat(node.witness()).isEmpty();
    }

    private RollbackDetector start(SimulatedDisk on) throws IOException {
        on.createDirectories(DIRECTORY);
        return RollbackDetector.open(on, DIRECTORY, SELF, random.nextLong(), () -> Instant.ofEpochMilli(nowMillis++));
    }

    /** Returns a running node, which has the same state each time. */
    private RollbackDetector resumeFromMemory() throws IOException {
        random.setSeed(1);
        nowMillis = 1_000_000;
        RollbackDetector node = start(new SimulatedDisk());
        newMark(node);
        return node;
    }

    private SimulatedDisk copy() {
        return disk.afterPowerCut(Survival.EVERYTHING, random);
    }

    private static byte[] newMark(RollbackDetector node) throws IOException {
        node.exchange(SELF, NONE, PEER);
        node.advance();
        node.flush();
        return node.exchange(SELF, NONE, PEER);
    }

    private static void assertDetects(RollbackDetector node, byte[] mark) {
        assertThatIOException().isThrownBy(() -> node.exchange(SELF, mark, PEER));
        assertThatIOException().isThrownBy(node::requireCurrent);
        assertThat(node.witness()).contains(PEER);
    }
}
