package io.mq.client.internal.support;

import com.google.protobuf.ByteString;
import io.mq.batch.HeaderLists;
import io.mq.batch.Record;
import io.mq.batch.Record.Header;
import io.mq.proto.RawHeader;
import java.util.List;

/** Converts records and headers to and from protobuf objects, for the calls that do not use batches. */
public final class RecordProtos {

    private RecordProtos() {}

    /** Copies the record's content. */
    public static io.mq.proto.Record toProto(Record record) {
        var proto = io.mq.proto.Record.newBuilder()
                .setPayload(ByteString.copyFrom(record.payload().duplicate()))
                .setNullPayload(record.isTombstone())
                .putAllHeaders(HeaderLists.textOf(record.headers()));
        record.key().ifPresent(key -> proto.setKey(ByteString.copyFrom(key.duplicate())));
        record.createTimeMillis().ifPresent(proto::setCreateTime);
        if (record.needsHeaderList()) {
            for (Header header : record.headers()) {
                RawHeader.Builder raw = RawHeader.newBuilder().setName(header.name());
                proto.addHeaderList(header.isNull() ? raw : raw.setValue(ByteString.copyFrom(header.bytes())));
            }
        }
        return proto.build();
    }

    public static List<Header> headers(List<RawHeader> list) {
        return list.stream()
                .map(raw ->
                        Header.of(raw.getName(), raw.hasValue() ? raw.getValue().asReadOnlyByteBuffer() : null))
                .toList();
    }
}
