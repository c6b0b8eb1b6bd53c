package io.mq.ejb.derby;

import io.mq.core.message.PartitionId;
import java.io.ByteArrayInputStream;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Types;
import java.time.Instant;

/** Binds the parameters of a prepared statement in order. */
final class Parameters {

    private final PreparedStatement statement;
    private int last;

    Parameters(PreparedStatement statement) {
        this.statement = statement;
    }

    Parameters add(int value) throws SQLException {
        statement.setInt(++last, value);
        return this;
    }

    Parameters add(long value) throws SQLException {
        statement.setLong(++last, value);
        return this;
    }

    Parameters add(String value) throws SQLException {
        statement.setString(++last, value);
        return this;
    }

    Parameters add(byte[] value) throws SQLException {
        statement.setBytes(++last, value);
        return this;
    }

    /** Binds a BLOB that Derby writes page by page. Of a byte array, it would hold three more copies on the heap. */
    Parameters addStreamed(byte[] value) throws SQLException {
        statement.setBinaryStream(++last, new ByteArrayInputStream(value), value.length);
        return this;
    }

    Parameters add(Instant time) throws SQLException {
        return add(time.toEpochMilli());
    }

    /** Binds two parameters: the topic id and the partition number. */
    Parameters add(PartitionId partition) throws SQLException {
        return add(partition.topicId()).add(partition.partition());
    }

    /** @param value null if the setting is unset */
    Parameters addNullable(Long value) throws SQLException {
        return addNullable(value, Types.BIGINT);
    }

    /** @param value null if the setting is unset */
    Parameters addNullable(Integer value) throws SQLException {
        return addNullable(value, Types.INTEGER);
    }

    /** @param value null if the setting is unset */
    Parameters addNullable(Boolean value) throws SQLException {
        return addNullable(value, Types.BOOLEAN);
    }

    private Parameters addNullable(Object value, int type) throws SQLException {
        statement.setObject(++last, value, type);
        return this;
    }
}
