package io.mq.grpc;

import static io.mq.grpc.FailedCallAssert.assertThatCall;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.Codec;
import io.grpc.CompressorRegistry;
import io.grpc.ManagedChannel;
import io.grpc.Status.Code;
import io.mq.core.error.Reason;
import io.mq.proto.ConsumeInit;
import io.mq.proto.MessageQueueServiceGrpc.MessageQueueServiceBlockingStub;
import io.mq.proto.MessageQueueServiceGrpc.MessageQueueServiceStub;
import io.mq.proto.PublishBatchRequest;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.function.Function;
import java.util.zip.DeflaterOutputStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Clients may compress any request with the standard gRPC codecs. This is independent of batch compression. */
@Tag("slow")
class CompressedRequestsTest {

    private final SwitchedLeadership leadership = new SwitchedLeadership();

    @RegisterExtension
    final ServerFixture leader = ServerFixture.with();

    @RegisterExtension
    final ServerFixture follower = ServerFixture.with().ledBy(leadership);

    /** Whether a call reaches the leader directly or is forwarded by another node. */
    enum Way {
        DIRECT,
        FORWARDED
    }

    @BeforeEach
    void createTopic() {
        leadership.leads("n1", leader.address());
        leader.createTopic("t", 1);
    }

    private ServerFixture at(Way way) {
        return way == Way.DIRECT ? leader : follower;
    }

    private static PublishBatchRequest request(String... payloads) {
        return PublishBatchRequest.newBuilder()
                .setTopic("t")
                .setBatch(ProducedBatches.of(payloads))
                .build();
    }

    /** Returns a text that is half random, so that it stays large when compressed. */
    private static String large() {
        StringBuilder text = new StringBuilder();
        new Random(7).ints(400 << 10, ' ', '~').forEach(text::appendCodePoint);
        return text.append("x".repeat(400 << 10)).toString();
    }

    @ParameterizedTest
    @EnumSource
    void publishAndConsumeCallsAcceptGzipRequests(Way way) throws Exception {
        MessageQueueServiceBlockingStub queue = at(way).queue().withCompression("gzip");
        MessageQueueServiceStub calls = at(way).calls().withCompression("gzip");
        String large = large();

        assertThat(queue.publish(Requests.message("t", "single").build()).getOffset())
                .isZero();
        assertThat(queue.publishBatch(request("small", large)).getBaseOffset()).isEqualTo(1);
        PublishStreamClient frames = PublishStreamClient.open(calls);
        frames.init("t", 0);
        assertThat(frames.publish(0, ProducedBatches.of("framed", large))
                        .getWritten()
                        .getBaseOffset())
                .isEqualTo(3);
        frames.complete();

        List<String> all = List.of("single", "small", large, "framed", large);
        ConsumeClient consumption = ConsumeClient.open(calls);
        consumption.init(ConsumeInit.newBuilder().addTopics("t").build());
        consumption.credit(100, 1 << 30);
        assertThat(consumption.nextPayloads(5)).isEqualTo(all);
        assertThat(SubscribeClient.reading(calls, Requests.reader("t")).awaitTexts(5))
                .isEqualTo(all);
    }

    private ManagedChannel compressing(ServerFixture server, String name, Function<OutputStream, OutputStream> codec) {
        CompressorRegistry compressors = CompressorRegistry.newEmptyInstance();
        compressors.register(new io.grpc.Compressor() {
            @Override
            public String getMessageEncoding() {
                return name;
            }

            @Override
            public OutputStream compress(OutputStream target) {
                return codec.apply(target);
            }
        });
        compressors.register(Codec.Identity.NONE);
        return server.newChannel(builder -> builder.compressorRegistry(compressors));
    }

    /** Deflate is the other codec that the Python, C++ and Node clients offer. */
    @ParameterizedTest
    @EnumSource
    void acceptsDeflateRequests(Way way) {
        ManagedChannel channel = compressing(at(way), "deflate", DeflaterOutputStream::new);
        MessageQueueServiceBlockingStub queue = ServerFixture.queue(channel).withCompression("deflate");

        assertThat(queue.publishBatch(request("a", "b")).getBaseOffset()).isZero();
        assertThat(queue.publish(Requests.message("t", "c").build()).getOffset())
                .isEqualTo(2);
        assertThat(leader.subscribe(Requests.reader("t")).awaitTexts(3)).containsExactly("a", "b", "c");
    }

    @ParameterizedTest
    @EnumSource
    void rejectsRequestFalselyLabeledAsGzip(Way way) {
        // The request is labeled as gzip but is not compressed.
        ManagedChannel channel = compressing(at(way), "gzip", Function.identity());
        MessageQueueServiceBlockingStub queue = ServerFixture.queue(channel).withCompression("gzip");

        assertThatCall(() -> queue.publishBatch(request("a"))).hasCode(Code.INVALID_ARGUMENT);
        assertThatCall(() -> queue.publish(Requests.message("t", "a").build())).hasCode(Code.INVALID_ARGUMENT);
        assertThat(leader.publish("t", "the first one that was taken").getOffset())
                .isZero();
    }

    /** Sends a compression bomb: 200 MiB of zeros, which take only 200 KiB on the wire. */
    @ParameterizedTest
    @EnumSource
    void decompressionStopsAtTheRequestSizeLimit(Way way) {
        ManagedChannel channel = compressing(at(way), "gzip", CompressedRequestsTest::zeros);
        MessageQueueServiceBlockingStub queue = ServerFixture.queue(channel).withCompression("gzip");

        assertThatCall(() -> queue.publishBatch(request("a"))).hasCode(Code.RESOURCE_EXHAUSTED);
        assertThatCall(() -> queue.publish(Requests.message("t", "a").build())).hasCode(Code.RESOURCE_EXHAUSTED);
    }

    /** Returns a stream that sends a 200 MiB field, regardless of the data written to it. */
    private static OutputStream zeros(OutputStream target) {
        try {
            OutputStream gzip = new java.util.zip.GZIPOutputStream(target);
            gzip.write(new byte[] {0x7A, (byte) 0x80, (byte) 0x80, (byte) 0x80, 0x64});
            for (int i = 0; i < 200; i++) {
                gzip.write(new byte[1 << 20]);
            }
            return new OutputStream() {
                @Override
                public void write(int b) {}

                @Override
                public void close() throws IOException {
                    gzip.close();
                }
            };
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    /** Flow control counts the decompressed size in memory, not the size on the wire. */
    @ParameterizedTest
    @EnumSource
    void flowControlCountsTheDecompressedSize(Way way) throws Exception {
        PublishStreamClient frames = PublishStreamClient.open(at(way).calls().withCompression("gzip"));
        frames.init("t", 0);
        leader.disk().holdFsyncs();
        int sent = 200;
        String payload = "x".repeat(512 << 10);
        for (int i = 0; i < sent; i++) {
            frames.send(0, ProducedBatches.of(payload));
        }
        await().until(leader.disk()::isHanging);
        await().during(Duration.ofMillis(500)).until(() -> !frames.hasResults());

        leader.disk().releaseFsyncs();

        for (int i = 0; i < sent; i++) {
            assertThat(frames.nextResult().getWritten().getBaseOffset()).isEqualTo(i);
        }
    }

    /** A small compressed request must not be charged as if it had the maximum size. */
    @Test
    void forwardedCompressedRequestIsCountedAtItsDecompressedSize() throws Exception {
        MessageQueueServiceBlockingStub queue = follower.queue().withCompression("gzip");
        var _ = queue.publish(Requests.message("t", "connected").build());
        long before = follower.broker().status().counters().forwarded().bytes();

        assertThat(queue.publish(Requests.message("t", "x".repeat(1000)).build())
                        .getOffset())
                .isEqualTo(1);

        assertThat(follower.broker().status().counters().forwarded().bytes() - before)
                .isBetween(1000L, 1200L);
        assertThatCall(() -> queue.publish(Requests.message("nowhere", "x").build()))
                .hasReason(Reason.TOPIC_NOT_FOUND);
    }
}
