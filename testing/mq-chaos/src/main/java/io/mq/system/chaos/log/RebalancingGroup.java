package io.mq.system.chaos.log;

import io.mq.client.ConsumedMessage;
import io.mq.client.Consumer;
import io.mq.client.ConsumerConfig;
import io.mq.client.MqClient;
import io.mq.client.MqException;
import io.mq.client.RebalanceListener;
import io.mq.client.TopicPartition;
import io.mq.system.chaos.workload.Findings;
import io.mq.system.chaos.workload.GroupLedger;
import io.mq.system.chaos.workload.Workload;
import java.io.Closeable;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/**
 * A group of Java consumers that runs across server restarts. One member stays, and the others keep joining and
 * leaving.
 */
final class RebalancingGroup implements Closeable {

    private static final int TRANSIENT_MEMBERS = 2;
    private static final Duration POLL = Duration.ofMillis(200);

    /** The simulated processing time between two commits. */
    private static final Duration WORK = Duration.ofSeconds(1);

    /**
     * Members alternate between joining and leaving the group, and wait a random time up to this limit in between. Some
     * members therefore leave during a fault, while others stay until it is repaired.
     */
    private static final int MEMBERSHIP_MILLIS_MAX = 8000;

    private final MqClient client;
    private final GroupLedger ledger;
    private final Findings findings;
    private final List<Thread> threads = new ArrayList<>();
    private final AtomicLong assignments = new AtomicLong();
    private volatile boolean isClosing;

    private RebalancingGroup(MqClient client, GroupLedger ledger, Findings findings) {
        this.client = client;
        this.ledger = ledger;
        this.findings = findings;
    }

    /** Starts the client. The servers must keep their addresses across restarts. */
    static RebalancingGroup start(MqClient client, GroupLedger ledger, Findings findings, Random random) {
        RebalancingGroup group = new RebalancingGroup(client, ledger, findings);
        group.run(() -> group.consumeFor(Long.MAX_VALUE));
        for (int i = 0; i < TRANSIENT_MEMBERS; i++) {
            group.run(() -> {
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(random.nextInt(MEMBERSHIP_MILLIS_MAX)));
                group.consumeFor(TimeUnit.MILLISECONDS.toNanos(random.nextInt(MEMBERSHIP_MILLIS_MAX)));
            });
        }
        return group;
    }

    private void run(Runnable step) {
        Thread thread = Thread.ofPlatform().name(ledger.group()).daemon().unstarted(() -> {
            while (!isClosing) {
                step.run();
            }
        });
        threads.add(thread);
        thread.start();
    }

    private void consumeFor(long nanos) {
        Member member = new Member();
        Consumer consumer;
        try {
            consumer = client.consumer(ConsumerConfig.group(ledger.group(), Workload.TOPIC)
                    .rebalanceListener(member)
                    .build());
        } catch (MqException noServer) {
            LockSupport.parkNanos(POLL.toNanos());
            return;
        }
        try (consumer) {
            for (long start = System.nanoTime(); !isClosing && System.nanoTime() - start < nanos; ) {
                LockSupport.parkNanos(WORK.toNanos());
                consumer.poll(POLL).forEach(member::read);
                member.commit(consumer);
            }
        } catch (MqException e) {
            findings.lost(1, "a member of %s stopped consuming: %s".formatted(ledger.group(), e));
        }
    }

    /** The offsets [from, to) that a member has read, but for which no commit has been confirmed. */
    private record Read(long from, long to) {}

    private final class Member implements RebalanceListener {

        /**
         * For each partition, the offsets that this member has read but not committed. An entry is reset when the
         * partition is assigned again.
         */
        private final Map<Integer, Read> uncommitted = new HashMap<>();

        @Override
        public void assigned(TopicPartition partition) {
            assignments.incrementAndGet();
            uncommitted.remove(partition.partition());
        }

        void read(ConsumedMessage message) {
            long offset = message.offset();
            ledger.sent(message.partition(), offset);
            Read before = uncommitted.getOrDefault(message.partition(), new Read(offset, offset));
            if (offset != before.to()) {
                findings.reordered("partition %d: a member of %s got %d instead of %d"
                        .formatted(message.partition(), ledger.group(), offset, before.to()));
            }
            uncommitted.put(message.partition(), new Read(Math.min(before.from(), offset), offset + 1));
        }

        void commit(Consumer consumer) {
            try {
                consumer.commitSync();
            } catch (MqException refusedOrUnknown) {
                // A failed commit is harmless: the next commit covers the same messages, or the partition's next owner
                // reads them again.
                return;
            }
            for (TopicPartition kept : consumer.assignment()) {
                uncommitted.computeIfPresent(kept.partition(), (partition, read) -> {
                    ledger.finished(partition, read.from(), read.to(), findings);
                    return new Read(read.to(), read.to());
                });
            }
        }
    }

    /** Returns the number of partition assignments so far. */
    long assignments() {
        return assignments.get();
    }

    @Override
    public void close() {
        isClosing = true;
        try {
            for (Thread thread : threads) {
                LockSupport.unpark(thread);
                thread.join();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
