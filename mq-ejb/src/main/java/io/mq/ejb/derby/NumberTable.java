package io.mq.ejb.derby;

import io.mq.core.command.FeatureLevels;
import io.mq.core.state.FeatureLevel;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;

/** Stores a shard's named numbers, such as its feature level. */
final class NumberTable extends CheckpointTable<String, Long> {

    private static final int SINCE = 6;

    NumberTable() {
        super(FeatureLevel.NUMBERS, SINCE, "shard_number", List.of("number_value"), List.of("name"));
    }

    /**
     * Forces a schema upgrade when the feature level reaches that of release 0.4. This keeps version 0.3.0 from opening
     * a checkpoint that is too new for it: 0.3.0 rejects an unknown schema, but does not check the feature level.
     */
    @Override
    int schemaFor(String name, Long number) {
        return name.equals(FeatureLevel.LEVEL) && number >= FeatureLevels.RELEASE_0_4 ? Schema.WIDE_COLUMNS : SINCE;
    }

    @Override
    void putValue(Parameters parameters, Long number) throws SQLException {
        parameters.add((long) number);
    }

    @Override
    void putKey(Parameters parameters, String name) throws SQLException {
        parameters.add(name);
    }

    @Override
    Map.Entry<String, Long> read(Columns columns) throws SQLException {
        long number = columns.nextLong();
        return Map.entry(columns.nextText(), number);
    }
}
