package io.mq.core.state;

import java.util.List;

/** The list of all checkpoint tables. */
public final class StateTables {

    /** All tables, in the order in which a snapshot encodes them. Add new tables only at the end. */
    public static final List<StateTable<?, ?>> ALL = List.of(
            Catalog.TOPICS,
            Logs.LOGS,
            GroupOffsets.OFFSETS,
            ProducerStates.PRODUCERS,
            ProducerStates.SEQUENCES,
            FeatureLevel.NUMBERS,
            AccessState.ENTRIES,
            TopicKeys.KEYS,
            Generations.LATEST,
            Placements.BY_TOPIC,
            GroupRecords.GROUPS,
            GroupRecords.SETTINGS,
            Catalog.LIFETIMES,
            Backlogs.PAGES,
            DelayIndexes.PAGES,
            Logs.TIERED,
            Transactions.ROWS,
            Transactors.LAST,
            ConnectionRecords.CLAIMS);

    private StateTables() {}
}
