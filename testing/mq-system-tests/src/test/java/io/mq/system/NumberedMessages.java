package io.mq.system;

import static io.mq.system.RecordingCall.soon;
import static org.assertj.core.api.Assertions.assertThat;

import io.mq.client.Consumer;
import io.mq.client.Message;
import io.mq.client.Producer;
import io.mq.client.Published;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/** Sends and reads messages with consecutive numbers through the Java client. */
final class NumberedMessages {

    static final Duration POLL = Duration.ofMillis(200);

    private NumberedMessages() {}

    static List<String> texts(int from, int to) {
        return IntStream.range(from, to).mapToObj(i -> "message " + i).toList();
    }

    /** Sends the messages without waiting, so that a fault can hit while they are in flight. */
    static List<CompletableFuture<Published>> send(Producer producer, int from, int to) {
        return texts(from, to).stream()
                .map(text -> producer.send(Message.of(text)))
                .toList();
    }

    static void assertStoredInOrder(List<CompletableFuture<Published>> sent, long firstOffset) {
        for (int i = 0; i < sent.size(); i++) {
            assertThat(sent.get(i)
                            .orTimeout(RecordingCall.SOON.toSeconds(), TimeUnit.SECONDS)
                            .join()
                            .offset())
                    .as("offset of message %d", i)
                    .isEqualTo(firstOffset + i);
        }
    }

    static List<String> read(Consumer consumer, int count) {
        List<String> texts = new ArrayList<>();
        soon().until(() -> {
            consumer.poll(POLL).forEach(message -> texts.add(message.payloadText()));
            return texts.size() >= count;
        });
        return texts;
    }
}
