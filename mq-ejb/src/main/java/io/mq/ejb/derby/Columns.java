package io.mq.ejb.derby;

import io.mq.core.message.PartitionId;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Instant;
import java.util.Optional;

/** Reads the columns of a result row in order. */
final class Columns {

    private final ResultSet row;
    private int last;

    Columns(ResultSet row) {
        this.row = row;
    }

    int nextInt() throws SQLException {
        return row.getInt(++last);
    }

    long nextLong() throws SQLException {
        return row.getLong(++last);
    }

    String nextText() throws SQLException {
        return row.getString(++last);
    }

    byte[] nextBytes() throws SQLException {
        return row.getBytes(++last);
    }

    Instant nextTime() throws SQLException {
        return Instant.ofEpochMilli(nextLong());
    }

    /** Reads two columns: the topic id and the partition number. */
    PartitionId nextPartition() throws SQLException {
        return new PartitionId(nextInt(), nextInt());
    }

    /** Reads a nullable column. Returns empty for SQL NULL, which represents an unset setting. */
    <T> Optional<T> nextNullable(Class<T> type) throws SQLException {
        return Optional.ofNullable(row.getObject(++last, type));
    }
}
