package io.mq.core.state.transaction;

import static io.mq.core.state.table.ColumnType.LONG;
import static io.mq.core.state.table.ColumnType.TEXT;

import io.mq.core.command.transaction.AbortCommand;
import io.mq.core.command.transaction.ExpireTransactorsCommand;
import io.mq.core.command.transaction.TransactionHeader;
import io.mq.core.command.transaction.TransactionStatus;
import io.mq.core.memory.Totals;
import io.mq.core.message.topic.Topic;
import io.mq.core.state.part.CommandHandlers;
import io.mq.core.state.part.StateMachineOnly;
import io.mq.core.state.part.StatePart;
import io.mq.core.state.table.Rows;
import io.mq.core.state.table.StateImage;
import io.mq.core.state.table.StateTable;
import io.mq.core.state.table.StoredRow;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * The last sequence number and outcome of each transactor, with which a shard recognizes a repeated or fenced
 * transaction. Modified only by the state machine thread; any thread may read.
 */
public final class Transactors implements StatePart {

    public static final StateTable<Long, TransactorState> LAST = StateTable.<Long, TransactorState>named("transactor")
            .key("id", LONG, id -> id)
            .value("sequence_no", LONG, TransactorState::sequence)
            .value("status", TEXT, last -> last.status().name())
            .value("last_used", LONG, TransactorState::lastUsedMillis)
            .value("owner_hash", LONG, TransactorState::ownerHash)
            .readAs(
                    StoredRow::nextLong,
                    row -> new TransactorState(
                            row.nextLong(), TransactionStatus.valueOf(row.nextText()), row.nextLong(), row.nextLong()));

    private final Rows<Long, TransactorState> byId = new Rows<>(LAST);
    private final Totals<Long> countByOwnerHash = new Totals<>();

    /** For reports only. It is not saved, so it lacks the owners that have been idle since the node started. */
    private final Map<Long, String> ownerNames = new ConcurrentHashMap<>();

    public Transactors() {}

    public Optional<TransactorState> find(long transactor) {
        return byId.find(transactor);
    }

    /** Returns the status of a sequence number, or empty if the transactor has not reached that number here. */
    public Optional<TransactionStatus> statusOf(long transactor, long sequence) {
        return find(transactor)
                .filter(last -> last.sequence() >= sequence)
                .map(last -> last.sequence() == sequence ? last.status() : TransactionStatus.SUPERSEDED);
    }

    public int size() {
        return byId.asMap().size();
    }

    public long countOf(String owner) {
        return countByOwnerHash.of(hashOf(owner));
    }

    /** Returns the number of transactors of each owner. An owner whose name is not known appears as its hash. */
    public Stream<Map.Entry<String, Long>> countsByOwner() {
        return countByOwnerHash.asMap().entrySet().stream()
                .map(each -> Map.entry(nameOf(each.getKey()), each.getValue()));
    }

    private String nameOf(long ownerHash) {
        return ownerHash == hashOf("") ? "" : ownerNames.getOrDefault(ownerHash, "#" + Long.toHexString(ownerHash));
    }

    /** Part of the stored format. */
    private static long hashOf(String owner) {
        return UUID.nameUUIDFromBytes(owner.getBytes(StandardCharsets.UTF_8)).getLeastSignificantBits();
    }

    /** Returns the transactors that an {@link ExpireTransactorsCommand} with this cutoff would remove. */
    public List<Long> idleSince(long millis) {
        return byId.asMap().keySet().stream().filter(id -> isIdle(id, millis)).toList();
    }

    /** A transactor stays while its last transaction is prepared, or an abort would report that one as rolled back. */
    private boolean isIdle(long transactor, long sinceMillis) {
        TransactorState last = byId.getOrDefault(transactor, null);
        return last != null && last.lastUsedMillis() < sinceMillis && last.status() != TransactionStatus.PREPARED;
    }

    @Override
    public List<Rows<?, ?>> tables() {
        return List.of(byId);
    }

    @Override
    public void addHandlers(CommandHandlers handlers) {
        handlers.on(AbortCommand.class, this::abort).on(ExpireTransactorsCommand.class, this::expire);
    }

    private TransactionStatus abort(AbortCommand command) {
        return statusOf(command.transactor(), command.sequence()).orElseGet(() -> {
            put(
                    command.transactor(),
                    command.owner(),
                    command.sequence(),
                    TransactionStatus.ROLLED_BACK,
                    command.now());
            return TransactionStatus.ROLLED_BACK;
        });
    }

    /** Records a transaction's new status, unless its transactor has moved on to a higher number. */
    @StateMachineOnly
    public void update(TransactionHeader header, TransactionStatus status, long now) {
        TransactorState last = byId.getOrDefault(header.transactor(), null);
        if (header.isSequenced() && (last == null || last.sequence() <= header.sequence())) {
            put(header.transactor(), header.owner(), header.sequence(), status, now);
        }
    }

    private void put(long transactor, String owner, long sequence, TransactionStatus status, long now) {
        TransactorState known = byId.getOrDefault(transactor, null);
        TransactorState last =
                new TransactorState(sequence, status, now, known == null ? hashOf(owner) : known.ownerHash());
        if (byId.put(transactor, last)) {
            countByOwnerHash.add(last.ownerHash(), 1);
            ownerNames.put(last.ownerHash(), owner);
        }
    }

    private int expire(ExpireTransactorsCommand command) {
        int before = size();
        for (long transactor : command.transactors()) {
            if (isIdle(transactor, command.idleSince())) {
                countByOwnerHash.add(find(transactor).orElseThrow().ownerHash(), -1);
                byId.remove(transactor);
            }
        }
        ownerNames.keySet().retainAll(countByOwnerHash.asMap().keySet());
        return before - size();
    }

    @Override
    public void load(StateImage image) {
        byId.load(image);
        image.rows(LAST).values().forEach(last -> countByOwnerHash.add(last.ownerHash(), 1));
    }

    @Override
    public void clear() {
        byId.clear();
        countByOwnerHash.clear();
        ownerNames.clear();
    }

    @Override
    public void removeTopic(Topic topic) {
        // Transactors hold no per-topic state.
    }
}
