package io.mq.core.queue.lease;

import io.mq.core.backlog.Backlog;
import io.mq.core.backlog.BacklogSummary;
import io.mq.core.command.queue.LeaseCommand.Admission;
import io.mq.core.command.queue.LeaseCommand.Arrival;
import io.mq.core.command.queue.LeaseCommand.Choice;
import io.mq.core.message.QueueId;
import io.mq.core.queue.context.PendingRecords;
import io.mq.core.queue.context.QueueContext;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/** The lease commands that a dispatcher has in flight for one partition, oldest first. Confined to its executor. */
final class LeasePipeline {

    /** The most leases under way for a partition, and for a member. More would only make the batches smaller. */
    static final int DEPTH = 4;

    /** How long no offsets are predicted after a wrong prediction, whose cause is likely to recur. */
    private static final long MISPREDICTION_PAUSE_NANOS = Duration.ofSeconds(1).toNanos();

    final AcksInFlight acks = new AcksInFlight();

    private final QueueContext context;
    private final Deque<InFlight> commands = new ArrayDeque<>();

    /** Whether the commands in flight rest on a wrong forecast, so that no further one may build on them. */
    private boolean isAbandoned;

    private OptionalLong mispredictedAt = OptionalLong.empty();

    static final class InFlight {
        final LeaseProposal proposal;

        /** One for each demand. */
        final List<MemberLeases.Pending> leases;

        private final long sinceNanos;
        private final long[] sortedChoices;
        private final int demanded;
        private final int keyedArrivals;

        private InFlight(LeaseProposal proposal, List<MemberLeases.Pending> leases, long sinceNanos) {
            this.proposal = proposal;
            this.leases = leases;
            this.sinceNanos = sinceNanos;
            this.sortedChoices = proposal.demands().stream()
                    .flatMap(demand -> demand.choices().stream())
                    .mapToLong(Choice::offset)
                    .sorted()
                    .toArray();
            this.demanded = proposal.demanded();
            this.keyedArrivals = (int) proposal.admission().arrivals().stream()
                    .filter(arrival -> arrival.key() != 0)
                    .count();
        }
    }

    LeasePipeline(QueueContext context) {
        this.context = context;
    }

    InFlight add(LeaseProposal proposal, List<MemberLeases.Pending> leases) {
        commands.add(new InFlight(proposal, leases, context.nanoTime()));
        return commands.getLast();
    }

    void remove(InFlight command) {
        commands.remove(command);
        isAbandoned &= !commands.isEmpty();
    }

    /** Releases what the later commands lease, because it would overtake messages that this one has not delivered. */
    void abandonAfter(InFlight command) {
        commands.stream()
                .dropWhile(each -> !each.equals(command))
                .skip(1)
                .forEach(later -> later.leases.forEach(MemberLeases.Pending::abandon));
        isAbandoned = true;
    }

    void mispredicted(InFlight command) {
        mispredictedAt = OptionalLong.of(context.nanoTime());
        command.leases.forEach(MemberLeases.Pending::abandon);
        abandonAfter(command);
    }

    boolean isEmpty() {
        return commands.isEmpty();
    }

    /** Returns the age of the oldest command, which must exist. */
    long ageNanos() {
        return context.nanoTime() - commands.getFirst().sinceNanos;
    }

    boolean admitsKeys() {
        return commands.stream().anyMatch(command -> command.keyedArrivals > 0);
    }

    /** Returns false if a forecast would equal the backlog, which is so for most partitions of a large topic. */
    boolean expectsChange(QueueId queue) {
        return !commands.isEmpty()
                || acks.unblockedKeys() > 0
                || context.host().pendingAppends().hasAny(queue.partition());
    }

    /** Returns empty if the next command must wait for an earlier one. */
    Optional<Forecast> forecast(Backlog backlog, BacklogSummary now) {
        if (isAbandoned || commands.size() == DEPTH) {
            return Optional.empty();
        }
        long next = now.next();
        int ready = now.ready() + acks.unblockedKeys();
        int blocked = now.blocked();
        List<Arrival> arrivals = new ArrayList<>();
        for (InFlight command : commands) {
            Admission admission = command.proposal.admission();
            if (admission.from() > next) {
                return Optional.empty();
            }
            if (admission.to() > next) {
                next = admission.to();
                arrivals.addAll(admission.arrivals());
                // A message with a key may become ready or blocked, so it counts towards both limits.
                ready += admission.arrivals().size();
                blocked += command.keyedArrivals;
            }
            ready = Math.max(0, ready - command.demanded);
        }
        BacklogSummary summary = new BacklogSummary(
                next,
                ready,
                now.leased(),
                blocked,
                now.open() + arrivals.size(),
                now.allowance(),
                now.heldMax(),
                now.isDue(),
                now.early());
        PendingRecords pending = pendingRecords(backlog, now);
        return Optional.of(new Forecast(
                summary,
                context.intake().unread(backlog.id(), next, pending),
                pending,
                new Admission(now.next(), next, arrivals),
                this::isChosen));
    }

    private PendingRecords pendingRecords(Backlog backlog, BacklogSummary now) {
        PendingRecords pending = context.host().pendingAppends().of(backlog.id().partition(), now.next());
        boolean isUsable = !pending.equals(PendingRecords.NONE)
                && context.isStored(backlog)
                && (mispredictedAt.isEmpty()
                        || context.nanoTime() - mispredictedAt.getAsLong() > MISPREDICTION_PAUSE_NANOS);
        return isUsable ? pending : PendingRecords.NONE;
    }

    private boolean isChosen(long offset) {
        for (InFlight command : commands) {
            if (Arrays.binarySearch(command.sortedChoices, offset) >= 0) {
                return true;
            }
        }
        return false;
    }
}
