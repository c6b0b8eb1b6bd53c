package io.mq.kafka.record;

import java.util.List;
import org.apache.kafka.common.errors.ApiException;

/** Refuses a batch because of some of its records. A producer reports the other records as innocent. */
public final class RefusedRecordsException extends RuntimeException {

    private final ApiException error;
    private final List<Integer> indexes;

    RefusedRecordsException(ApiException error, List<Integer> indexes) {
        super(error.getMessage(), null, false, false);
        this.error = error;
        this.indexes = List.copyOf(indexes);
    }

    public ApiException error() {
        return error;
    }

    /** Returns the positions of the refused records in their batch. */
    public List<Integer> indexes() {
        return indexes;
    }
}
