package io.mq.cluster.clock;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the clocks and monitors of several nodes in virtual time. All times are in milliseconds. */
class ClusterClockTest {

    private static final long HOUR = 3_600_000;
    private static final long CENTURY = 876_000 * HOUR;

    private final List<Node> nodes = new ArrayList<>();
    private long now = Instant.parse("2026-01-01T00:00:00Z").toEpochMilli();

    private final class Node {
        final String id = Integer.toString(nodes.size());
        final ClusterClock clock;
        final ClockMonitor monitor;
        long skew;
        long suspended;
        long responseDelay;
        boolean isFailing;

        Node(long initialSkew) {
            skew = initialSkew;
            long origin = nodes.size() * (Long.MAX_VALUE / 3);
            clock = new ClusterClock(
                    () -> Instant.ofEpochMilli(now + skew - suspended), () -> origin + (now - suspended) * 1_000_000);
            monitor = new ClockMonitor(
                    clock,
                    (other, timeout) -> nodes.get(Integer.parseInt(other)).respond());
            nodes.add(this);
        }

        CompletableFuture<byte[]> respond() {
            byte[] response = clock.response();
            now += responseDelay;
            return isFailing
                    ? CompletableFuture.failedFuture(new IOException("no response"))
                    : CompletableFuture.completedFuture(response);
        }

        /** Returns the errors of the earliest and the latest time. */
        List<Long> errors() {
            return List.of(
                    clock.earliest().millis() - now, clock.latest().instant().toEpochMilli() - now);
        }
    }

    private void compare(Node... view) {
        now += 1000;
        for (Node node : view) {
            node.monitor.step(Stream.of(view)
                    .map(each -> each.id)
                    .filter(id -> !id.equals(node.id))
                    .toList());
        }
    }

    private static void assertRight(Node... all) {
        assertThat(all).allSatisfy(node -> assertThat(node.errors()).containsOnly(0L));
    }

    @ParameterizedTest
    @ValueSource(longs = {-CENTURY, -HOUR, 2000, CENTURY})
    void clockThatIsWrongFromTheStartIsOutvotedAndReported(long skew) {
        Node[] all = {new Node(skew), new Node(0), new Node(0)};
        assertThat(all[0].monitor.isSet()).isFalse();
        compare(all);

        assertRight(all);
        assertThat(all[0].monitor.isSet()).isTrue();
        assertThat(all[0].clock.skew()).isEqualTo(Duration.ofMillis(skew));
        assertThat(all[0].clock.problem().orElseThrow()).contains(skew > 0 ? "s ahead of" : "s behind");
        assertThat(all[1].clock.problem()).isEmpty();

        all[0].skew = 0;
        assertRight(all);
        assertThat(all[0].clock.problem()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3, 4, 5})
    void stepOfOneClockNeverMovesTheTime(int size) {
        Node[] all = Stream.generate(() -> new Node(0)).limit(size).toArray(Node[]::new);
        compare(all);
        for (long skew : List.of(HOUR, -HOUR, 500L, 0L)) {
            all[0].skew = skew;
            assertRight(all);
            compare(all);
            assertRight(all);
            compare(all[0]);
            assertRight(all);
        }
    }

    @Test
    void timeFollowsTheCorrectionOfAMajority() {
        Node[] all = {new Node(HOUR), new Node(HOUR), new Node(HOUR)};
        compare(all);
        all[0].skew = 0;
        all[1].skew = 0;
        compare(all);

        assertRight(all);
    }

    @Test
    void restartedNodeAdoptsTheAgreedTimeOfItsOnlyPeer() {
        Node running = new Node(0);
        compare(running, new Node(0));
        Node restarted = new Node(HOUR);
        compare(restarted, running);

        assertRight(restarted, running);
    }

    @ParameterizedTest
    @ValueSource(longs = {-HOUR, HOUR})
    void clocksThatNeverAgreedBoundTheTimeUntilAThirdDecides(long skew) {
        Node wrong = new Node(skew);
        Node right = new Node(0);
        compare(wrong, right);
        right.isFailing = true;
        compare(wrong, right);
        for (Node node : nodes) {
            assertThat(node.errors()).containsExactly(Math.min(0, skew), Math.max(0, skew));
            assertThat(node.clock.skew().abs()).hasHours(1);
            assertThat(node.clock.problem().orElseThrow()).contains("differ by 3600 s");
        }

        right.isFailing = false;
        compare(wrong, right, new Node(0));
        assertRight(wrong, right);
    }

    @Test
    void suspendedMachineDoesNotImposeItsTime() {
        Node[] all = {new Node(0), new Node(0), new Node(0)};
        compare(all);
        now += HOUR;
        all[0].suspended = HOUR;

        compare(all[0], all[1]);
        assertThat(all[0].errors()).containsExactly(-HOUR, 0L);
        compare(all);
        assertRight(all);
    }

    @ParameterizedTest
    @ValueSource(longs = {900, HOUR})
    void slowResponsesAreNotSkew(long delay) {
        Node[] all = {new Node(0), new Node(0), new Node(0)};
        nodes.forEach(node -> node.responseDelay = delay);
        compare(all);

        assertRight(all);
        assertThat(all).allMatch(node -> node.clock.problem().isEmpty());
    }

    @Test
    void slowOrIncompleteResponseConfirmsNothing() {
        Node wrong = new Node(HOUR);
        Node slow = new Node(0);
        slow.responseDelay = 2 * HOUR;
        compare(wrong, slow);

        assertThat(wrong.monitor.isSet()).isFalse();
        assertThat(wrong.clock.read(new byte[3], wrong.clock.monotonicMicros())).isEmpty();
    }

    @Test
    void withoutAComparisonAStepBoundsTheTimeUntilItIsUndone() {
        Node node = new Node(0);
        node.skew = -HOUR;
        node.monitor.step(List.of());
        assertThat(node.errors()).containsExactly(-HOUR, 0L);
        assertThat(node.clock.problem().orElseThrow()).contains("jumped by 3600 s");

        node.skew = 0;
        node.monitor.step(List.of());
        assertRight(node);
    }

    @Test
    void onlyNodeOfAClusterFollowsItsSystemClock() {
        Node node = new Node(HOUR);
        node.monitor.sawLeader("0", true);
        assertThat(node.monitor.isSet()).isTrue();

        node.skew = 0;
        compare(node);
        assertRight(node);
    }

    @Test
    void waitForTheFirstComparisonEndsTenSecondsAfterAnElection() {
        Node node = new Node(0);
        now += HOUR;
        node.monitor.sawLeader("0", false);
        assertThat(node.monitor.isSet()).isFalse();

        now += 10_000;
        node.monitor.sawLeader("0", false);
        assertThat(node.monitor.isSet()).isTrue();
    }

    @Test
    void hangingNodeGetsOneRequestAtATime() {
        List<String> asked = new ArrayList<>();
        ClusterClock clock = new ClusterClock(InstantSource.fixed(Instant.EPOCH), () -> 0);
        ClockMonitor monitor = new ClockMonitor(clock, (node, timeout) -> {
            asked.add(node);
            return new CompletableFuture<>();
        });
        monitor.step(List.of("n2"));
        monitor.step(List.of("n2"));

        assertThat(asked).containsExactly("n2");
    }
}
