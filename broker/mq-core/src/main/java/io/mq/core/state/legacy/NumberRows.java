package io.mq.core.state.legacy;

import io.mq.core.command.FeatureLevels;
import io.mq.core.state.AppliedChecksum;
import io.mq.core.state.encryption.TopicKeys;
import io.mq.core.state.group.GroupFences;
import io.mq.core.state.group.IdleTimes;
import io.mq.core.state.kafka.KafkaGroupState;
import io.mq.core.state.log.LogGaps;
import io.mq.core.state.part.FeatureLevel;
import io.mq.core.state.schedule.ScheduleState;
import io.mq.core.state.store.RetentionHoldState;
import io.mq.core.state.store.StoreState;
import io.mq.core.state.table.StateImage;
import io.mq.core.state.table.StateTable;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * Converts between ten small tables and the rows of {@link FeatureLevel#NUMBERS} in which releases up to 0.6.0 kept them.
 * Each value is one row, named by its column's prefix and its key columns: the gap that starts at offset 5 in partition 2
 * of topic 1 is {@code gap/1/2/5}. A missing row means 0 or false.
 */
public final class NumberRows {

    private static final List<Folding<?, ?>> FOLDINGS = List.of(
            Folding.of(LogGaps.LOST, "gap"),
            Folding.of(LogGaps.ACCEPTED, "hole"),
            Folding.of(GroupFences.TABLE, "group_fence"),
            Folding.of(KafkaGroupState.EPOCHS, "kafka_coordinator"),
            Folding.of(IdleTimes.SERVICE_TIME, "service_time_ms"),
            Folding.of(ScheduleState.REVISION, "schedule_revision"),
            Folding.of(AppliedChecksum.TABLE, "applied_checksum"),
            Folding.of(TopicKeys.ENCRYPTION, "master_key", "texts_encrypted"),
            Folding.of(RetentionHoldState.TABLE, "retention_hold", "retention_hold_groups_lost"),
            Folding.of(
                    StoreState.TABLE,
                    "store_history",
                    "store_epoch",
                    "store_cut",
                    "store_snapshot_epoch",
                    "store_snapshot_number",
                    "store_snapshot_time",
                    "store_restored_history",
                    "store_restored_number"));

    /** The tables that differ between the two forms. */
    public static final List<StateTable<?, ?>> TABLES = Stream.<StateTable<?, ?>>concat(
                    Stream.of(FeatureLevel.NUMBERS), FOLDINGS.stream().map(Folding::table))
            .toList();

    private NumberRows() {}

    /** Returns whether a state must be stored in the form that 0.6.0 reads. */
    public static boolean isForPreviousRelease(StateImage image) {
        return FeatureLevel.of(image) <= FeatureLevels.RELEASE_0_6;
    }

    /** Moves the rows of the ten tables into {@link FeatureLevel#NUMBERS}. */
    public static StateImage fold(StateImage image) {
        Map<String, Long> numbers = new HashMap<>(image.rows(FeatureLevel.NUMBERS));
        StateImage folded = image;
        for (Folding<?, ?> folding : FOLDINGS) {
            folded = folding.fold(folded, numbers);
        }
        return folded.with(FeatureLevel.NUMBERS, numbers);
    }

    /** Reverses {@link #fold}. An image in the current form stays as it is. */
    public static StateImage unfold(StateImage image) {
        Map<String, Long> numbers = new HashMap<>(image.rows(FeatureLevel.NUMBERS));
        StateImage unfolded = image;
        for (Folding<?, ?> folding : FOLDINGS) {
            unfolded = folding.unfold(unfolded, numbers);
        }
        return unfolded.with(FeatureLevel.NUMBERS, numbers);
    }

    /** @param prefixes one for each value column */
    private record Folding<K, V>(StateTable<K, V> table, List<String> prefixes) {

        static <K, V> Folding<K, V> of(StateTable<K, V> table, String... prefixes) {
            return new Folding<>(table, List.of(prefixes));
        }

        StateImage fold(StateImage image, Map<String, Long> numbers) {
            int keys = table.keyColumns().size();
            image.rows(table).forEach((key, value) -> {
                Object[] values = table.valuesOf(key, value);
                String suffix =
                        Arrays.stream(values, 0, keys).map(part -> "/" + part).reduce("", String::concat);
                for (int i = 0; i < prefixes.size(); i++) {
                    long number = toNumber(values[keys + i]);
                    if (number != 0) {
                        numbers.put(prefixes.get(i) + suffix, number);
                    }
                }
            });
            return image.with(table, Map.of());
        }

        StateImage unfold(StateImage image, Map<String, Long> numbers) {
            Map<K, V> rows = new HashMap<>(image.rows(table));
            for (String name : List.copyOf(numbers.keySet())) {
                String[] parts = name.split("/", -1);
                // The row's first number removes the others.
                if (prefixes.contains(parts[0]) && numbers.containsKey(name)) {
                    Map.Entry<K, V> row = takeRow(parts, name.substring(parts[0].length()), numbers);
                    rows.put(row.getKey(), row.getValue());
                }
            }
            return image.with(table, rows);
        }

        private Map.Entry<K, V> takeRow(String[] parts, String suffix, Map<String, Long> numbers) {
            List<Long> row = new ArrayList<>();
            Arrays.stream(parts).skip(1).map(Long::valueOf).forEach(row::add);
            prefixes.forEach(prefix -> row.add(Objects.requireNonNullElse(numbers.remove(prefix + suffix), 0L)));
            Object[] values = new Object[row.size()];
            Arrays.setAll(
                    values,
                    i -> toValue(row.get(i), table.columnsToRead().get(i).type().javaClass()));
            return table.rowOf(values);
        }

        private static long toNumber(Object value) {
            return value instanceof Boolean flag ? (flag ? 1 : 0) : ((Number) value).longValue();
        }

        private static Object toValue(long number, Class<?> type) {
            if (type == Boolean.class) {
                return number != 0;
            } else if (type == Integer.class) {
                return (int) number;
            }
            return number;
        }
    }
}
