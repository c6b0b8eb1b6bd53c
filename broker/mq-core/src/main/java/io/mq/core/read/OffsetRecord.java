package io.mq.core.read;

import io.mq.batch.RecordCodec;
import java.nio.ByteBuffer;

/**
 * A stored record with its offset.
 *
 * @param encoded the record, which may be malformed. Its {@linkplain RecordCodec#withBoundedHeaders headers are
 *     limited}, to bound the memory that decoding needs.
 */
public record OffsetRecord(long offset, ByteBuffer encoded) {}
