package io.mq.core.backlog;

import io.mq.core.backlog.RedriveProgress.State;
import io.mq.core.command.queue.RedriveCommand;
import io.mq.core.command.queue.RedriveCommand.Step;
import io.mq.core.message.Packer;
import io.mq.core.message.Unpacker;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Tracks which dead and parked messages of a partition are to be redriven, and limits the rate. Messages return to the
 * queue in offset order, which preserves the order per key.
 */
final class RedriveJob {
    /**
     * The maximum idle time that the rate limiter makes up for. For example, at 100 messages per second, a long pause
     * is followed by a burst of about 100 messages.
     */
    private static final long BURST_NANOS = 1_000_000_000;

    private static final long NANOS_PER_MILLI = 1_000_000;

    private final Slots slots;

    /**
     * The number of messages that are waiting to be redriven. Each of them is {@linkplain Slot#isSelected flagged} in
     * its slot, because a separate set of offsets would use as much heap as the slots themselves.
     */
    private int selected;

    /** A lower bound on the offsets that are waiting to be redriven. Scans for those messages start here. */
    private long floor;

    private State state = State.NONE;
    private long redriven;

    /** The time between two redriven messages of this partition. */
    private long intervalNanos = 1;

    /**
     * The rate limiter's reference time. One message may be redriven for each full {@code intervalNanos} that has
     * elapsed since this time. Redriving the messages uses up those intervals, and advances this time past them.
     */
    private long usedUntilNanos;

    RedriveJob(Slots slots) {
        this.slots = slots;
        this.selected =
                slots.isEmpty() ? 0 : (int) slots.all().filter(Slot::isSelected).count();
    }

    /** Returns whether the command starts or resumes any messages. */
    boolean apply(RedriveCommand command, Consumer<Slot> requeue) {
        boolean staysStopped = command.step() == Step.ADD_TO_STOPPED
                || (command.step() == Step.ADD_TO_RUNNING && state == State.STOPPED);
        switch (command.step()) {
            case START -> {
                redriven = 0;
                select(command);
                usedUntilNanos = command.now() * NANOS_PER_MILLI - BURST_NANOS - headStartNanos(command);
            }
            case ADD, ADD_TO_RUNNING, ADD_TO_STOPPED -> {
                select(command);
                changeState(staysStopped ? State.STOPPED : State.RUNNING);
            }
            case IMMEDIATE ->
                named(command).filter(RedriveJob::isRedrivable).toList().forEach(requeue);
            case STOP -> changeState(State.STOPPED);
            case RESUME -> changeState(State.RUNNING);
            case CANCEL -> {
                changeState(State.CANCELLED);
                slots.from(floor).forEach(this::drop);
            }
        }
        return !staysStopped && command.step() != Step.STOP && command.step() != Step.CANCEL;
    }

    private void changeState(State next) {
        state = selected == 0 ? state : next;
    }

    private static boolean isSelectable(Slot slot) {
        return isRedrivable(slot) && !slot.isSelected();
    }

    private static boolean isRedrivable(Slot slot) {
        return slot.status.isParkedOrDead() && !slot.isRange();
    }

    private Stream<Slot> named(RedriveCommand command) {
        return command.offsets()
                .map(offsets -> offsets.stream().distinct().map(slots::find).filter(Objects::nonNull))
                .orElseGet(slots::all);
    }

    private void select(RedriveCommand command) {
        named(command).filter(RedriveJob::isSelectable).forEach(slot -> {
            floor = selected++ == 0 ? slot.offset : Math.min(floor, slot.offset);
            slots.setAttributes(slot, slot.attributes().selected(true));
        });
        state = selected == 0 ? State.FINISHED : State.RUNNING;
        long jobNanos = TimeUnit.SECONDS.toNanos(Math.max(command.jobMessages(), selected)) / command.perSecond();
        intervalNanos = Math.max(1, jobNanos / Math.max(1, selected));
    }

    /**
     * Returns how much earlier this partition's redrive schedule starts, so that the partitions do not all redrive a
     * message at the same moment. The shift is a fraction of {@code intervalNanos}: 0, 0.618, 0.236 and so on for
     * partitions 0, 1, 2. These multiples of the golden ratio are evenly spread for any number of partitions.
     */
    private long headStartNanos(RedriveCommand command) {
        return intervalNanos / 1000 * (command.queue().partition().partition() * 618L % 1000);
    }

    /**
     * Returns how many messages would be waiting for redrive if the messages at {@code offsets} were selected too. An
     * empty {@code Optional} stands for all dead and parked messages.
     */
    int remainingWith(Optional<List<Long>> offsets) {
        if (offsets.isEmpty()) {
            return Stream.of(Status.values())
                    .filter(Status::isParkedOrDead)
                    .mapToInt(slots::count)
                    .sum();
        }
        return selected
                + (int) offsets.get().stream()
                        .distinct()
                        .map(slots::find)
                        .filter(slot -> slot != null && isSelectable(slot))
                        .count();
    }

    /** Removes a slot from the redrive, if it is selected. */
    void drop(Slot slot) {
        if (!slot.isSelected()) {
            return;
        }
        selected--;
        slots.setAttributes(slot, slot.attributes().selected(false));
        if (selected == 0 && state != State.CANCELLED) {
            state = State.FINISHED;
        }
    }

    long allowance(long now) {
        return isRunning() ? unusedNanos(now) / intervalNanos : 0;
    }

    boolean isRunning() {
        return state == State.RUNNING;
    }

    /**
     * Returns the time elapsed since {@code usedUntilNanos}, which determines how many messages may be redriven now.
     * The result is capped to limit bursts, but the cap is never less than the interval for one message.
     */
    private long unusedNanos(long now) {
        return Math.min(now * NANOS_PER_MILLI - usedUntilNanos, BURST_NANOS + intervalNanos - 1);
    }

    /** Returns the selected slots that the rate limit allows to be redriven now, and counts them as redriven. */
    List<Slot> take(long now) {
        long allowance = allowance(now);
        if (allowance <= 0) {
            return List.of();
        }
        List<Slot> taken = slots.from(floor)
                .filter(Slot::isSelected)
                .limit(Math.min(allowance, selected))
                .toList();
        floor = taken.isEmpty() ? floor : taken.getLast().offset;
        usedUntilNanos = now * NANOS_PER_MILLI - unusedNanos(now) % intervalNanos;
        redriven += taken.size();
        return taken;
    }

    double perSecond() {
        return selected == 0 ? 0 : (double) TimeUnit.SECONDS.toNanos(1) / intervalNanos;
    }

    RedriveProgress progress() {
        return new RedriveProgress(state, redriven, selected);
    }

    void pack(Packer out) {
        out.add(state).add(intervalNanos).add(redriven).add(usedUntilNanos);
    }

    void load(Unpacker in) {
        state = in.nextOf(State.values());
        intervalNanos = in.nextLong();
        redriven = in.nextLong();
        usedUntilNanos = in.nextLong();
    }
}
