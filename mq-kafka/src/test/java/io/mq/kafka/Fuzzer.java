package io.mq.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.mq.batch.Seeds;
import io.mq.core.memory.Share;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogManager;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.logging.SimpleFormatter;
import java.util.zip.CRC32C;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.ApiVersionsResponseData.ApiVersion;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.utils.Utils;

/**
 * Sends mutations of every request and version to a node in this process. The node must log no error, answer no
 * request with an internal error, keep serving another connection, release the memory, and start again afterwards.
 */
final class Fuzzer extends Handler {

    private static final int MUTATIONS_PER_VERSION = 8;
    private static final int MUTATIONS_PER_CODEC = 40;

    /** A mutation can ask for a long wait. The fuzzer then abandons the request, which also tests cancellation. */
    private static final int PATIENCE_MILLIS = 100;

    private static final int[] EDGES = {-1, 0, 1, -2, 0x7f, 0x80, 0x7fff, 100_000, Integer.MAX_VALUE, Integer.MIN_VALUE
    };

    /** The positions of the checksum in a record batch, and of the first byte that it covers. */
    private static final int CRC = 17;

    private static final int CHECKED = 21;

    private final TestKafka kafka = TestKafka.with("mq.limits.partitions-max=200")
            .withHeapBytes(Runtime.getRuntime().maxMemory());

    /** One example for each distinct error. */
    private final Map<String, String> errors = new ConcurrentSkipListMap<>();

    private volatile String current = "";
    private int sent;

    public static void main(String[] args) {
        try {
            new Fuzzer().run();
            System.exit(0);
        } catch (Exception | AssertionError e) {
            e.printStackTrace(System.out);
            System.exit(1);
        }
    }

    private void run() throws Exception {
        LogManager.getLogManager().reset();
        Logger.getLogger("").addHandler(this);
        kafka.start();
        RequestSamples.createTopic(kafka);
        RawClient bystander = kafka.connect();
        for (long seed : Seeds.of(1).toArray()) {
            Random random = new Random(seed);
            for (ApiVersion api : RequestSamples.served(bystander)) {
                fuzz(api, seed, random);
            }
            fuzzRecords(seed, random);
        }
        assertThat(errors.values()).isEmpty();
        assertThat(kafka.sessions().clients().kafka().requests().keySet())
                .noneMatch(outcome -> outcome.error().equals(Errors.UNKNOWN_SERVER_ERROR.name()));
        assertThat(RequestSamples.served(bystander)).isNotEmpty();
        for (Share share : List.of(Share.KAFKA_REQUESTS, Share.KAFKA_RESPONSES)) {
            await().untilAsserted(() -> assertThat(
                            kafka.broker().memory().account(share).used())
                    .as(share.label())
                    .isZero());
        }
        System.out.printf(
                "%d requests, of which %d were malformed%n",
                sent, kafka.sessions().clients().kafka().malformedRequests());
        kafka.restart();
        kafka.delete();
    }

    private void fuzz(ApiVersion api, long seed, Random random) throws IOException {
        ApiKeys key = ApiKeys.forId(api.apiKey());
        for (int version = Math.max(api.minVersion(), key.oldestVersion()); version <= api.maxVersion(); version++) {
            byte[] valid = RawClient.encode(RequestSamples.of(kafka, key, version), version, 1);
            for (int i = 0; i < MUTATIONS_PER_VERSION; i++) {
                // Most mutations spare the start of the header, so that they reach the handler.
                send(mutate(valid, i == 0 ? 0 : 13, random), seed);
            }
        }
    }

    /** Repairs the checksum, so that the mutations reach the decompression and the conversion of records. */
    private void fuzzRecords(long seed, Random random) throws IOException {
        for (CompressionType codec : CompressionType.values()) {
            byte[] valid = Utils.toArray(
                    RequestSamples.records(Compression.of(codec).build()).buffer());
            for (int i = 0; i < MUTATIONS_PER_CODEC; i++) {
                byte[] batch = mutate(valid, CHECKED, random);
                CRC32C crc = new CRC32C();
                crc.update(batch, CHECKED, batch.length - CHECKED);
                ByteBuffer repaired = ByteBuffer.wrap(batch)
                        .putInt(Long.BYTES, batch.length - 12)
                        .putInt(CRC, (int) crc.getValue());
                send(RawClient.encode(RequestSamples.produce(MemoryRecords.readableRecords(repaired)), 9, 1), seed);
            }
        }
    }

    private static byte[] mutate(byte[] valid, int fromIndex, Random random) {
        byte[] bytes = Arrays.copyOf(valid, Math.max(valid.length, fromIndex + 1));
        for (int count = 1 + random.nextInt(2); count > 0 && bytes.length > fromIndex; count--) {
            int at = fromIndex + random.nextInt(bytes.length - fromIndex);
            int edge = EDGES[random.nextInt(EDGES.length)];
            switch (random.nextInt(8)) {
                case 0 -> bytes = Arrays.copyOf(bytes, at);
                case 1 -> bytes = insert(bytes, at, new byte[] {-1, -1, -1, -1, 7});
                case 2, 3 -> ByteBuffer.wrap(bytes).putInt(Math.min(at, bytes.length - Integer.BYTES), edge);
                case 4, 5 -> bytes[at] = (byte) edge;
                default -> bytes[at] = (byte) (bytes[at] ^ (1 << random.nextInt(Byte.SIZE)));
            }
            fromIndex = Math.max(fromIndex, Integer.BYTES);
        }
        return bytes;
    }

    private static byte[] insert(byte[] bytes, int at, byte[] added) {
        return ByteBuffer.allocate(bytes.length + added.length)
                .put(bytes, 0, at)
                .put(added)
                .put(bytes, at, bytes.length - at)
                .array();
    }

    private void send(byte[] frame, long seed) throws IOException {
        current = "seed %d, frame %s".formatted(seed, HexFormat.of().formatHex(frame));
        sent++;
        try (RawClient client = new RawClient(
                new Socket(kafka.address().getAddress(), kafka.address().getPort()))) {
            client.socket().setSoTimeout(PATIENCE_MILLIS);
            client.sendFrame(frame);
            assertThat(client.receiveFrame().getInt())
                    .as(current)
                    .isEqualTo(ByteBuffer.wrap(frame).getInt(Integer.BYTES));
        } catch (UncheckedIOException closedOrWaiting) {
            // Both are valid reactions.
        }
    }

    @Override
    public void publish(LogRecord record) {
        if (record.getLevel().equals(Level.SEVERE)) {
            Throwable thrown = record.getThrown();
            String kind = thrown == null
                    ? record.getMessage()
                    : thrown.getClass()
                            + Arrays.stream(thrown.getStackTrace()).findFirst().toString();
            errors.putIfAbsent(kind, current + ": " + new SimpleFormatter().format(record));
        }
    }

    @Override
    public void flush() {}

    @Override
    public void close() {}
}
