package io.mq.jms.internal.producer;

import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.mq.jms.internal.message.MqMessage;
import jakarta.jms.CompletionListener;
import jakarta.jms.Message;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(90)
class CompletionsTest {
    private final Completions completions = new Completions();
    private final CompletableFuture<Void> sent = new CompletableFuture<>();
    private final CompletionListener sendsAgain = new CompletionListener() {
        @Override
        public void onCompletion(Message message) {
            completions.awaitRoom();
        }

        @Override
        public void onException(Message message, Exception failure) {}
    };

    @Test
    void fewLargeMessagesBlockTheSenderButNotTheListener() throws Exception {
        for (int i = 0; i < 4; i++) {
            completions.awaitRoom();
            completions.add(sent, new MqMessage(), 8 << 20, sendsAgain);
        }
        Thread sender = new Thread(completions::awaitRoom);
        sender.start();
        await().until(() -> sender.getState() == Thread.State.WAITING);

        sent.complete(null);

        sender.join();
        completions.close();
    }

    @Test
    void sendThatLosesTheRaceWithCloseFails() {
        completions.close();

        assertThatThrownBy(() -> completions.add(sent, new MqMessage(), 1, sendsAgain))
                .hasMessageContaining("closed");
    }
}
