package io.mq.core.state;

import java.util.List;

/** The tables of a state. */
public final class StateTables {

    /** In the order in which a state has them on its way to another node; a new one comes last. */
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
            Timetables.PAGES);

    private StateTables() {}
}
