package io.mq.core.broker.encryption;

import io.mq.core.broker.shard.Shard;
import io.mq.core.broker.shard.Shards;
import io.mq.core.command.encryption.EncryptTextsCommand;
import io.mq.core.command.encryption.EncryptTextsCommand.Text;
import io.mq.core.queue.context.StateMemory;
import io.mq.core.state.PlainTexts;
import io.mq.core.task.BackgroundTask;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;

/** Encrypts the {@link PlainTexts} of the shards that this node leads, one command per shard at a time. */
public final class TextSweep {

    private static final Duration INTERVAL = Duration.ofMillis(250);

    /** As for settlements, this keeps a command small enough for the smallest journal. */
    private static final int CHARS_MAX = 100_000;

    private static final int TEXTS_MAX = 1000;

    private final Shards shards;
    private final TextEncryptor texts;
    private final StateMemory memory;
    private final boolean hasRaftLog;
    private final BackgroundTask task;

    /** The numbers of the shards with a command in progress. */
    private final Set<Integer> busy = ConcurrentHashMap.newKeySet();

    public TextSweep(Shards shards, TextEncryptor texts, StateMemory memory, boolean hasRaftLog) {
        this.shards = shards;
        this.texts = texts;
        this.memory = memory;
        this.hasRaftLog = hasRaftLog;
        this.task = shards.tasks().add("older failure reasons or offset metadata cannot be encrypted");
    }

    public void startOn(ScheduledExecutorService scheduler) {
        task.repeat(scheduler, INTERVAL, this::step);
    }

    private void step() {
        for (Shard shard : shards.all()) {
            if (shard.leadership().isLeading()
                    && shard.state().keys().encryptsTexts()
                    && !shard.state().keys().areTextsEncrypted()
                    && busy.add(shard.number())) {
                var _ = task.track(
                                "shard " + shard.number(), () -> advance(shard).thenRun(() -> {}))
                        .whenComplete((done, failure) -> busy.remove(shard.number()));
            }
        }
    }

    private CompletableFuture<?> advance(Shard shard) {
        PlainTexts plain = shard.state().plainTexts();
        List<Text> reasons = plain.reasons(TEXTS_MAX);
        if (!reasons.isEmpty()) {
            return encryptReasons(shard, encrypt(shard, reasons.iterator()));
        }
        List<Text> metadata =
                encrypt(shard, plain.metadata().limit(TEXTS_MAX).toList().iterator());
        if (!metadata.isEmpty()) {
            return shard.journal().submit(new EncryptTextsCommand(List.of(), metadata));
        }
        return plain.bytes() > 0 ? CompletableFuture.completedFuture(null) : finish(shard);
    }

    /** Equal texts of a queue get the same encrypted text, so that they still share their memory. */
    private List<Text> encrypt(Shard shard, Iterator<Text> plain) {
        Map<Text, String> known = new HashMap<>();
        List<Text> encrypted = new ArrayList<>();
        for (int chars = 0; chars < CHARS_MAX && plain.hasNext(); ) {
            Text next = plain.next();
            String text = known.computeIfAbsent(
                    new Text(next.group(), next.partition(), 0, next.text()),
                    any -> texts.encrypt(shard, next.group(), next.partition(), next.text()));
            encrypted.add(next.withText(text));
            chars += next.group().length() + text.length();
        }
        return encrypted;
    }

    /** An encrypted reason is longer. As in a settlement, a reason that exceeds the memory budget is dropped. */
    private CompletableFuture<?> encryptReasons(Shard shard, List<Text> reasons) {
        StateMemory.Claim claim = memory.claim();
        return CompletableFuture.completedFuture(reasons)
                .thenApply(all -> all.stream()
                        .map(each -> claim.tryAddReason(each.text(), false) ? each : each.withText(""))
                        .toList())
                .thenCompose(fitting -> shard.journal().submit(new EncryptTextsCommand(fitting, List.of())))
                .whenComplete((done, failure) -> claim.close());
    }

    /** The next checkpoint erases the plain texts from the checkpoint store, and purges the Raft log's full files. */
    private CompletableFuture<?> finish(Shard shard) {
        return (hasRaftLog ? EncryptionMaintenance.fillLogFile(shard) : CompletableFuture.completedFuture(true))
                .thenCompose(filled -> shard.journal().submit(EncryptTextsCommand.FINISH))
                .thenRun(() -> shard.data().checkpointer().requestCheckpoint());
    }
}
