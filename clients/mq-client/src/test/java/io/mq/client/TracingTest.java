package io.mq.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mq.batch.Record.Header;
import io.opentelemetry.api.GlobalOpenTelemetry;
import io.opentelemetry.api.OpenTelemetry;
import io.opentelemetry.api.common.Attributes;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanContext;
import io.opentelemetry.api.trace.SpanKind;
import io.opentelemetry.api.trace.StatusCode;
import io.opentelemetry.api.trace.TraceFlags;
import io.opentelemetry.api.trace.TraceState;
import io.opentelemetry.context.Context;
import io.opentelemetry.sdk.OpenTelemetrySdk;
import io.opentelemetry.sdk.testing.exporter.InMemorySpanExporter;
import io.opentelemetry.sdk.trace.SdkTracerProvider;
import io.opentelemetry.sdk.trace.data.LinkData;
import io.opentelemetry.sdk.trace.data.SpanData;
import io.opentelemetry.sdk.trace.export.SimpleSpanProcessor;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class TracingTest extends WithRealBroker {

    private static final String TRACEPARENT = "traceparent";
    private static final String TRACE = "0af7651916cd43dd8448eb211c80319c";
    private static final String PARENT = "b7ad6b7169203331";
    private static final String DROPPED = "messaging.mq.message.context_dropped";
    private static final Context REQUEST = Context.root()
            .with(Span.wrap(SpanContext.create(
                    TRACE,
                    PARENT,
                    TraceFlags.getSampled(),
                    TraceState.builder().put("shop", "7").build())));

    private final InMemorySpanExporter exported = InMemorySpanExporter.create();
    private final OpenTelemetry sdk = OpenTelemetrySdk.builder()
            .setTracerProvider(SdkTracerProvider.builder()
                    .addSpanProcessor(SimpleSpanProcessor.create(exported))
                    .build())
            .build();

    private MqClient traced;
    private Producer sender;

    @BeforeEach
    void connect() {
        traced = builder().openTelemetry(sdk).build();
        sender = traced.producer(TOPIC);
    }

    @AfterEach
    void disconnect() {
        traced.close();
        GlobalOpenTelemetry.resetForTest();
    }

    @Test
    void transactionalSendsEndWithTheirTransactionAndReceiversLinkToThem() {
        Transaction committed = traced.transaction();
        committed.send(TOPIC, Message.of("a"));
        assertThat(spans("send mails")).isEmpty();
        REQUEST.wrap(committed::commit).run();
        try (Transaction abandoned = traced.transaction()) {
            abandoned.schedule(TOPIC, Message.of("b"), HOUR);
        }
        next(traced.receiver(receiving().build()));

        assertThat(span("commit").getParentSpanId()).isEqualTo(PARENT);
        assertThat(values("schedule mails", "error.type")).containsExactly("TRANSACTION_ROLLED_BACK");
        assertThat(span("poll mails").getLinks())
                .extracting(link -> link.getSpanContext().getSpanId())
                .containsExactly(span("send mails").getSpanId());
    }

    @Test
    void sendsContinueTheCallersTraceAndPollsLinkToThem() {
        CompletableFuture<Span> inCallback = new CompletableFuture<>();
        REQUEST.wrap(() -> sender.send(Message.of("a"), (published, failure) -> inCallback.complete(Span.current())))
                .run();
        assertThat(inCallback.join().getSpanContext().getSpanId()).isEqualTo(PARENT);
        sender.schedule(Message.of("b"), Duration.ofMillis(50)).join();

        Consumer consumer =
                traced.consumer(ConsumerConfig.group("readers", TOPIC).build());
        List<ConsumedMessage> messages = poll(consumer, 2);
        assertThat(consumer.poll(Duration.ZERO)).isEmpty();
        consumer.commitSync(Map.of(new TopicPartition(TOPIC, 0), 2L));

        SpanData send = span("send mails");
        assertThat(send.getKind()).isEqualTo(SpanKind.PRODUCER);
        assertThat(send.getParentSpanId()).isEqualTo(PARENT);
        assertThat(send.getAttributes().toBuilder().build())
                .isEqualTo(Attributes.builder()
                        .put("messaging.system", "mq")
                        .put("messaging.operation.name", "send")
                        .put("messaging.operation.type", "send")
                        .put("messaging.destination.name", TOPIC)
                        .put("messaging.destination.partition.id", "0")
                        .put("messaging.message.id", "0:0")
                        .build());
        assertThat(messages.get(0).headers())
                .containsExactly(
                        new Header(TRACEPARENT, "00-" + TRACE + "-" + send.getSpanId() + "-01"),
                        new Header("tracestate", "shop=7"));
        assertThat(spans("poll mails"))
                .flatExtracting(SpanData::getLinks)
                .extracting(link -> link.getSpanContext().getSpanId())
                .containsExactly(send.getSpanId(), span("schedule mails").getSpanId());
        assertThat(values("poll mails", "messaging.batch.message_count")).doesNotContain("0", "");
        eventually(() -> assertThat(values("commit mails", "messaging.consumer.group.name"))
                .containsExactly("readers"));
    }

    @Test
    void eachListenerCallRunsInAChildOfTheSendSpan() {
        sender.send(Message.of("a")).join();

        traced.consumer(ConsumerConfig.group("readers", TOPIC).build()).listen(message -> {
            deliveries.add(Span.current().getSpanContext().getSpanId());
            if (deliveries.size() == 1) {
                throw new IOException();
            }
        });

        eventually(() -> assertThat(values("process mails", "error.type")).containsExactly("java.io.IOException", ""));
        assertThat(spans("process mails")).extracting(SpanData::getSpanId).isEqualTo(deliveries);
        assertThat(spans("process mails")).allSatisfy(this::assertProcessesSentMessage);
    }

    @Test
    void traceContinuesThroughRetryDeadLetterEditAndRedrive() throws Exception {
        admin.alterGroup(GROUP, GroupSettings.NONE.withMaxAttempts(2)).join();
        REQUEST.wrap(() -> sender.send(Message.of("bad")).join()).call();
        work(traced, config(), message -> {
            if (message.payloadText().equals("bad")) {
                throw SettleException.nack("no address");
            }
        });
        eventually(() -> assertThat(settled).contains("bad DEAD"));
        traced.consumer(ConsumerConfig.group("readers", TOPIC + ".dlq").build()).listen(message -> {});
        eventually(() -> assertProcessesSentMessage(span("process mails.dlq")));

        queue.edit(at(0), new byte[] {'o', 'k'}, Map.of()).join();
        queue.redriveAll(0).join();

        eventually(() -> assertThat(settled).contains("ok DONE"));
        assertThat(spans("process mails")).allSatisfy(this::assertProcessesSentMessage);
        assertThat(values("process mails", "error.type")).containsExactly("NACK", "NACK", "");
        assertThat(values("process mails", "messaging.mq.message.delivery_attempt"))
                .containsExactly("1", "2", "1");
        assertThat(values("nack mails", "messaging.mq.message.state"))
                .hasSize(2)
                .endsWith("DEAD");
        assertThat(span("ack mails").getParentSpanId())
                .isEqualTo(spans("process mails").get(2).getSpanId());
    }

    @Test
    void ownAndMalformedContextsAreDeliveredUnchanged() {
        String valid = "00-" + TRACE + "-" + PARENT + "-01";
        List<String> values = List.of(valid, "", "junk", valid.replace('a', '\uffff'));
        values.forEach(value ->
                sender.send(Message.of("a").withHeader(TRACEPARENT, value)).join());

        work(traced, config(), message -> {});

        assertThat(read(4))
                .flatExtracting(ConsumedMessage::headers)
                .extracting(Header::value)
                .isEqualTo(values);
        eventually(() -> assertThat(settled).hasSize(4).containsOnly("a DONE"));
        assertThat(spans("send mails")).extracting(SpanData::getKind).containsOnly(SpanKind.CLIENT);
        assertThat(spans("send mails"))
                .extracting(span -> span.getLinks().size())
                .containsExactly(1, 0, 0, 0);
        assertThat(spans("process mails")).extracting(SpanData::getTraceId).containsOnlyOnce(TRACE);
    }

    @Test
    void messageAtTheSizeLimitIsSentInOrderWithoutContext() {
        // The broker allows 64 KiB, plus 1 KiB for the encoding of a record in a batch.
        Message largest = Message.of(new byte[(65 << 10) - 20]).withHeader("a", "b");

        List<CompletableFuture<Published>> sent = Stream.of(Message.of("a"), largest, Message.of("b"))
                .map(sender::send)
                .toList();
        sender.flush();

        assertThat(sent).extracting(future -> future.getNow(null).offset()).containsExactly(0L, 1L, 2L);
        assertThat(read(3))
                .flatExtracting(ConsumedMessage::headers)
                .extracting(Header::name)
                .containsExactly(TRACEPARENT, "a", TRACEPARENT);
        assertThat(values("send mails", DROPPED)).containsExactly("", "true", "");
        assertThat(sender.bufferedBytes()).isZero();
    }

    @Test
    void messagesAtTheLimitsCanBeAwaitedOnTheOnlyCallbackThread() {
        Message mostHeaders = Stream.iterate(0, i -> i < 1000, i -> i + 1)
                .reduce(Message.of("a"), (message, i) -> message.withHeader("h" + i, ""), (a, b) -> b);
        ExecutorService thread = Executors.newSingleThreadExecutor();
        try (MqClient narrow =
                builder().openTelemetry(sdk).callbackExecutor(thread).build()) {
            Producer blocking = narrow.producer(TOPIC);
            blocking.send(Message.of("first"), (published, failure) -> {
                blocking.schedule(mostHeaders, HOUR).join();
                blocking.schedule(Message.of(new byte[64 << 10]), HOUR).join();
                blocking.send(Message.of(new byte[(65 << 10) - 10])).join();
                deliveries.add("done");
            });

            eventually(() -> assertThat(deliveries).containsExactly("done"));
        } finally {
            thread.shutdown();
        }
        assertThat(values("schedule mails", DROPPED)).containsExactly("true", "true");
    }

    @Test
    void refusedMessagesEndTheirSpansWithTheReason() {
        Message large = Message.of(new byte[66 << 10]);

        assertThatThrownBy(() -> sender.send(large.toPartition(9)).join()).isInstanceOf(MqException.class);
        assertThatThrownBy(sender.send(large)::join).hasCauseInstanceOf(MqException.class);
        assertThatThrownBy(sender.schedule(large, HOUR)::join).hasCauseInstanceOf(MqException.class);
        sender.close();
        assertThatThrownBy(() -> sender.schedule(large, HOUR).join()).isInstanceOf(MqException.class);

        assertThat(values("send mails", "error.type")).containsExactly("PARTITION_NOT_FOUND", "INVALID_BATCH");
        assertThat(values("schedule mails", "error.type")).containsExactly("MESSAGE_TOO_LARGE", "CLIENT_CLOSED");
        assertThat(exported.getFinishedSpanItems())
                .extracting(span -> span.getStatus().getStatusCode())
                .containsOnly(StatusCode.ERROR);
    }

    @Test
    void globalInstanceCanBeSetAfterTheClientHasBeenUsed() {
        work(config(), message -> {});
        publish("before");
        eventually(() -> assertThat(settled).hasSize(1));

        GlobalOpenTelemetry.set(sdk);
        publish("after");

        eventually(() -> assertProcessesSentMessage(span("process mails")));
        try (MqClient off = builder().openTelemetry(OpenTelemetry.noop()).build()) {
            off.producer(TOPIC).send(Message.of("off")).join();
        }
        assertThat(read(3)).extracting(message -> message.headers().size()).containsExactly(0, 1, 0);
        assertThatThrownBy(() -> builder().openTelemetry("sdk")).hasMessageContaining("found a java.lang.String");
    }

    private void assertProcessesSentMessage(SpanData process) {
        SpanData send = span("send mails");
        assertThat(process.getKind()).isEqualTo(SpanKind.CONSUMER);
        assertThat(process.getTraceId()).isEqualTo(send.getTraceId());
        assertThat(process.getParentSpanId()).isEqualTo(send.getSpanId());
        assertThat(process.getSpanContext().getTraceState())
                .isEqualTo(send.getSpanContext().getTraceState());
        assertThat(process.getLinks())
                .extracting(LinkData::getSpanContext)
                .containsExactly(process.getParentSpanContext());
    }

    private MqClient.Builder builder() {
        return MqClient.forAddress("127.0.0.1", broker.port());
    }

    private List<ConsumedMessage> read(int count) {
        return poll(traced.consumer(ConsumerConfig.group("readers", TOPIC).build()), count);
    }

    private static List<ConsumedMessage> poll(Consumer consumer, int count) {
        List<ConsumedMessage> messages = new ArrayList<>();
        eventually(() -> {
            messages.addAll(consumer.poll(Duration.ZERO));
            assertThat(messages).hasSize(count);
        });
        return messages;
    }

    private List<SpanData> spans(String name) {
        return exported.getFinishedSpanItems().stream()
                .filter(span -> span.getName().equals(name))
                .toList();
    }

    private SpanData span(String name) {
        assertThat(spans(name)).hasSize(1);
        return spans(name).get(0);
    }

    /** Returns an attribute of each span with this name, or an empty string where it is missing. */
    private List<String> values(String name, String attribute) {
        return spans(name).stream()
                .map(span -> span.getAttributes().asMap().entrySet().stream()
                        .filter(entry -> entry.getKey().getKey().equals(attribute))
                        .map(entry -> entry.getValue().toString())
                        .findFirst()
                        .orElse(""))
                .toList();
    }
}
