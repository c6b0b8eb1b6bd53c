package io.mq.core.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import io.mq.batch.Record;
import io.mq.batch.Record.Header;
import io.mq.batch.RecordBatch;
import io.mq.batch.Records;
import java.util.List;
import org.junit.jupiter.api.Test;

class TtlHeaderTest {

    private static boolean mayHaveTtl(Header header) {
        Record record = Record.tombstone(Records.bytes("key"))
                .withCreateTime(Long.MAX_VALUE)
                .withHeaders(List.of(Header.of("without a value", null), header));
        return TtlHeader.mayBeIn(RecordBatch.of(List.of(record)).records().get(0));
    }

    @Test
    void fieldsOfKafkaRecordsNeedNoDecoding() {
        assertThat(mayHaveTtl(new Header("other", "5"))).isFalse();
        assertThat(mayHaveTtl(new Header(Record.TTL_HEADER, "5"))).isTrue();
    }
}
