package io.mq.core.queue;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mq.batch.Record;
import io.mq.batch.Records;
import io.mq.core.backlog.RedriveProgress;
import io.mq.core.backlog.RedriveProgress.State;
import io.mq.core.command.FeatureLevels;
import io.mq.core.message.DeliveryState;
import io.mq.core.message.group.RetryPolicy;
import io.mq.core.queue.admin.DiscardRequest;
import io.mq.core.queue.admin.FailureFilter;
import io.mq.core.queue.admin.FailureTally;
import io.mq.core.queue.admin.MessagePlace;
import io.mq.core.queue.admin.RedriveRequest;
import io.mq.core.queue.admin.RedriveSelection;
import io.mq.core.queue.admin.Triage;
import io.mq.core.queue.settle.Settlement;
import io.mq.core.queue.settle.Settlement.Action;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TriageTest extends QueueFixture {

    /** Parks, because so many rejections would trip the circuit breaker. */
    private void park(int count, IntFunction<String> reasons) {
        publish(
                count,
                i -> new Record(
                        Optional.empty(), StandardCharsets.UTF_8.encode(i % 2 == 0 ? "even" : "odd"), List.of()));
        while (true) {
            List<Settlement> settlements = receive(1000).stream()
                    .map(leased -> new Settlement(leased.token(), Action.PARK, Optional.empty(), reasons.apply((int)
                            leased.message().offset())))
                    .toList();
            if (settlements.isEmpty()) {
                break;
            }
            queues().settle(TOPIC, GROUP, settlements).join();
        }
        awaitCount(DeliveryState.PARKED, count);
    }

    private Triage triage() {
        return queues().operations().triage(TOPIC, GROUP);
    }

    @Test
    void frequentPatternIsFoundAfterThousandsOfUniqueOnes() {
        park(2300, i -> i < 2100 ? "unknown " + Character.toString(0x4e00 + i) : "timeout " + i);

        FailureTally tally =
                triage().tally(DeliveryState.PARKED, FailureFilter.ANY).join();

        assertThat(tally.total()).isEqualTo(2300);
        assertThat(tally.patterns().get(0).example()).isEqualTo("timeout 2100");
        assertThat(tally.patterns().get(0).count()).isEqualTo(200);
    }

    @Test
    void redriveBySearchContinuesAfterARestart() throws IOException {
        park(2200, i -> "timeout " + i);
        RedriveRequest slowly = new RedriveRequest(RedriveRequest.Action.START, List.of(), 600);
        FailureFilter odd = FailureFilter.containing("odd");

        RedriveSelection.Result begun = triage().redrive(
                        new RedriveSelection(slowly, List.of(DeliveryState.PARKED), odd, false))
                .join();
        assertThat(begun.matched()).isEqualTo(1100);
        assertThat(begun.job().state()).isEqualTo(RedriveProgress.State.RUNNING);
        fixture.restart();
        fixture.passTime(Duration.ofSeconds(2));

        awaitCount(DeliveryState.READY, 1100);
        assertThat(triage().tally(DeliveryState.PARKED, odd).join().total()).isZero();
    }

    private RedriveSelection selection(List<MessagePlace> named, int perSecond, Optional<Integer> expected) {
        RedriveRequest start = new RedriveRequest(RedriveRequest.Action.START, named, perSecond);
        return new RedriveSelection(start, List.of(DeliveryState.PARKED), FailureFilter.ANY, expected, false);
    }

    private static List<MessagePlace> places(int fromInclusive, int toExclusive) {
        return IntStream.range(fromInclusive, toExclusive)
                .mapToObj(offset -> new MessagePlace(0, offset))
                .toList();
    }

    private RedriveProgress start(List<MessagePlace> named, int perSecond) {
        return queues().operations()
                .redrive(TOPIC, GROUP, new RedriveRequest(RedriveRequest.Action.START, named, perSecond))
                .join();
    }

    /** Leaves offsets 10 to 59 waiting in a redrive of 10 per second, and 60 to 99 outside it. */
    private void startSlowRedrive() {
        park(100, i -> "timeout");
        start(places(0, 60), 10);
    }

    private RedriveProgress afterASecond() {
        fixture.passTime(Duration.ofSeconds(1));
        receive(1);
        return redrive(RedriveRequest.Action.SHOW);
    }

    @ParameterizedTest
    @ValueSource(ints = {30, 99})
    void oneMessageReturnsAtOnceBesideAStoppedRedrive(int offset) {
        startSlowRedrive();
        redrive(RedriveRequest.Action.STOP);

        start(places(offset, offset + 1), 0);

        assertThat(explain(offset).state()).isEqualTo(DeliveryState.READY);
        assertThat(afterASecond()).isEqualTo(new RedriveProgress(State.STOPPED, 10, offset < 60 ? 49 : 50));
    }

    @Test
    void oneMessageDoesNotSpeedUpAThrottledRedrive() {
        startSlowRedrive();

        start(places(99, 100), 0);

        assertThat(explain(99).state()).isEqualTo(DeliveryState.READY);
        assertThat(afterASecond()).isEqualTo(new RedriveProgress(State.RUNNING, 20, 40));
    }

    @Test
    void largerSelectionJoinsAStoppedRedriveAtTheLowerRate() throws IOException {
        startSlowRedrive();
        redrive(RedriveRequest.Action.STOP);

        assertThat(start(List.of(), 30)).isEqualTo(new RedriveProgress(State.STOPPED, 10, 90));

        fixture.restart();
        assertThat(afterASecond().redriven()).isEqualTo(10);
        assertThat(redrive(RedriveRequest.Action.RESUME)).isEqualTo(new RedriveProgress(State.RUNNING, 20, 80));
    }

    @Test
    void redriveNeitherResumesNorSpeedsUpAnotherDuringAnUpgrade() throws IOException {
        fixture.restartAtLevel(FeatureLevels.RELEASE_0_6);
        startSlowRedrive();

        start(places(99, 100), 0);
        assertThat(afterASecond()).isEqualTo(new RedriveProgress(State.RUNNING, 20, 41));

        redrive(RedriveRequest.Action.STOP);
        assertThatThrownBy(() -> start(places(98, 99), 0)).hasMessageContaining("needs feature level 11");
        assertThat(afterASecond()).isEqualTo(new RedriveProgress(State.STOPPED, 20, 41));
    }

    @Test
    void resumptionMayChangeTheRate() {
        startSlowRedrive();
        redrive(RedriveRequest.Action.STOP);

        queues().operations()
                .redrive(TOPIC, GROUP, new RedriveRequest(RedriveRequest.Action.RESUME, List.of(), 25))
                .join();

        assertThat(afterASecond()).isEqualTo(new RedriveProgress(State.RUNNING, 35, 25));
    }

    @Test
    void redriveTakesOnlyTheConfirmedNumber() {
        startSlowRedrive();
        redrive(RedriveRequest.Action.STOP);

        assertThatThrownBy(() -> triage().redrive(selection(List.of(), 0, Optional.of(2)))
                        .join())
                .hasMessageContaining("is 2, but 40 match now; nothing was redriven");
        assertThat(statistics().count(DeliveryState.PARKED)).isEqualTo(90);

        assertThat(triage().redrive(selection(List.of(), 0, Optional.of(40))).join())
                .isEqualTo(new RedriveSelection.Result(40, new RedriveProgress(State.STOPPED, 10, 50), true));
        assertThat(statistics().count(DeliveryState.PARKED)).isEqualTo(50);
    }

    private static DiscardRequest discarding(FailureFilter filter, Optional<List<MessagePlace>> named) {
        return new DiscardRequest(DeliveryState.PARKED, filter, named, Optional.empty(), false);
    }

    @Test
    void discardTakesAWaitingMessageOnlyByName() {
        startSlowRedrive();
        DiscardRequest all = discarding(FailureFilter.ANY, Optional.empty());

        List<Triage.Match> matches = triage().select(all).join();
        assertThat(matches).hasSize(40);
        start(places(60, 75), 10);

        assertThat(triage().discard(all, matches).join()).isEqualTo(25);
        assertThat(triage().discard(discarding(FailureFilter.ANY, Optional.of(places(30, 31))))
                        .join())
                .isEqualTo(1);
        assertThat(redrive(RedriveRequest.Action.SHOW).remaining()).isEqualTo(64);
        assertThat(statistics().count(DeliveryState.SKIPPED)).isEqualTo(26);
    }

    @Test
    void messagesWithoutACauseCanBeSelectedApartFromOthersWithTheSameReason() {
        configure("", 1, RetryPolicy.AfterLastAttempt.PARK_KEY);
        publish(7, i -> Records.record("m" + i));
        settle(receive(3), Action.PARK);
        settle(receive(4), Action.NACK);

        FailureFilter row = FailureFilter.containing("no such account").withoutCause();

        assertThat(triage().discard(discarding(row, Optional.empty())).join()).isEqualTo(3);
        assertThat(statistics().count(DeliveryState.PARKED)).isEqualTo(4);
    }
}
