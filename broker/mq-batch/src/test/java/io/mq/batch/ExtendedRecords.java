package io.mq.batch;

import io.mq.batch.Record.Header;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.random.RandomGenerator;

/** Makes records with the fields that Kafka's clients use. */
public final class ExtendedRecords {

    private ExtendedRecords() {}

    /** Returns a record that may have a create time, a null payload, and binary, null or repeated headers. */
    public static Record any(RandomGenerator random) {
        List<Header> headers = new ArrayList<>();
        for (int i = random.nextInt(6); i > 0; i--) {
            String name = "h" + random.nextInt(4);
            headers.add(
                    switch (random.nextInt(3)) {
                        case 0 -> new Header(name, "€".repeat(random.nextInt(100)));
                        case 1 -> Header.of(name, Records.noise(random, 40));
                        default -> Header.of(name, null);
                    });
        }
        boolean isTombstone = random.nextInt(3) == 0;
        return new Record(
                random.nextBoolean() ? Optional.empty() : Optional.of(Records.noise(random, 20)),
                Records.noise(random, isTombstone ? 0 : 200),
                headers,
                random.nextBoolean()
                        ? OptionalLong.empty()
                        : OptionalLong.of(random.nextLong() >>> (1 + random.nextInt(63))),
                isTombstone);
    }

    /** Returns a tombstone with a create time, and with repeated, binary and null headers. */
    public static Record tombstone(String key) {
        return Record.tombstone(Records.bytes(key))
                .withCreateTime(1_700_000_000_123L)
                .withHeaders(List.of(
                        new Header("twice", "1"),
                        Header.of("binary", ByteBuffer.wrap(new byte[] {0, (byte) 0xFF})),
                        new Header("twice", "2"),
                        Header.of("null", null)));
    }
}
