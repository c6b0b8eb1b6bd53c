package io.mq.core.backlog;

import io.mq.core.backlog.RedriveProgress.State;
import io.mq.core.command.RedriveCommand;
import io.mq.core.message.Packer;
import io.mq.core.message.Unpacker;
import java.util.List;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Which dead and parked messages are to come again, and at which pace. They come by offset, and so in the order of their keys. */
final class RedriveJob {
    /** Time in which nothing was applied is not made up for beyond this. */
    private static final long BURST_MILLIS = 1000;

    private final Slots slots;
    private final NavigableSet<Long> selected = new TreeSet<>();
    private State state = State.NONE;
    private int perSecond;
    private long redriven;

    /** Up to when the pace is used up. */
    private long usedUntil;

    RedriveJob(Slots slots) {
        this.slots = slots;
        slots.all().filter(slot -> slot.notes.isSelected()).forEach(slot -> selected.add(slot.offset));
    }

    void steer(RedriveCommand command) {
        switch (command.step()) {
            case START -> {
                redriven = 0;
                select(command);
            }
            case ADD -> select(command);
            case STOP -> turn(State.STOPPED);
            case RESUME -> turn(State.RUNNING);
            case CANCEL -> {
                turn(State.CANCELLED);
                List.copyOf(selected).forEach(offset -> drop(slots.find(offset)));
            }
        }
    }

    private void turn(State next) {
        state = selected.isEmpty() ? state : next;
    }

    private void select(RedriveCommand command) {
        Stream<Slot> named = command.offsets()
                .map(offsets -> offsets.stream().map(slots::find).filter(Objects::nonNull))
                .orElseGet(slots::all);
        named.filter(slot -> slot.status.isSetAside()).forEach(slot -> {
            selected.add(slot.offset);
            slots.note(slot, slot.notes.selected(true));
        });
        state = selected.isEmpty() ? State.FINISHED : State.RUNNING;
        perSecond = command.perSecond();
        usedUntil = command.now() - BURST_MILLIS;
    }

    /** Has the job leave a slot alone. */
    void drop(Slot slot) {
        if (!slot.notes.isSelected()) {
            return;
        }
        selected.remove(slot.offset);
        slots.note(slot, slot.notes.selected(false));
        if (selected.isEmpty() && state != State.CANCELLED) {
            state = State.FINISHED;
        }
    }

    long allowance(long now) {
        return state == State.RUNNING ? Math.min(now - usedUntil, BURST_MILLIS) * perSecond / 1000 : 0;
    }

    /** Those whose turn it is. */
    List<Slot> take(long now) {
        long allowance = allowance(now);
        if (allowance <= 0) {
            return List.of();
        }
        List<Slot> taken = selected.stream().limit(allowance).map(slots::find).toList();
        usedUntil = now;
        redriven += taken.size();
        return taken;
    }

    RedriveProgress progress() {
        return new RedriveProgress(state, redriven, selected.size());
    }

    void pack(Packer out) {
        out.add(state).add(perSecond).add(redriven).add(usedUntil);
    }

    void load(Unpacker in) {
        state = in.nextOf(State.values());
        perSecond = in.nextInt();
        redriven = in.nextLong();
        usedUntil = in.nextLong();
    }
}
