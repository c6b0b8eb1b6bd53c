package io.mq.client.internal.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.mq.client.MqException;
import io.mq.proto.TransactRequest;
import io.mq.proto.TransactionPublish;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class UndeliverableRepliesTest {
    private static final String REPLIES = "tmp.0123456789abcdef";

    private final TransactRequest.Builder request = TransactRequest.newBuilder()
            .addPublishes(TransactionPublish.newBuilder().setTopic(REPLIES))
            .addPublishes(TransactionPublish.newBuilder().setTopic("tmp.orders"));
    private final UndeliverableReplies replies = new UndeliverableReplies(request);

    @Test
    void onlyACertainRefusalOfATemporaryDestinationDropsMessages() {
        MqException refusal = notFound(Map.of("topic", REPLIES));

        assertThat(replies.tryRecoverFrom(notFound(Map.of("topic", "tmp.orders"))))
                .isFalse();
        assertThat(replies.tryRecoverFrom(refusal.withUnknownOutcome())).isFalse();
        assertThat(replies.tryRecoverFrom(refusal)).isTrue();
        assertThat(replies.tryRecoverFrom(refusal)).isFalse();
        assertThat(request.getPublishesList())
                .extracting(TransactionPublish::getTopic)
                .containsExactly("tmp.orders");
    }

    @Test
    void refusalWithoutATopicRepeatsTheWholeRequestAFewTimes() {
        assertThat(Stream.generate(() -> replies.tryRecoverFrom(notFound(Map.of())))
                        .limit(4))
                .containsExactly(true, true, true, false);
        assertThat(request.getPublishesCount()).isEqualTo(2);
    }

    private static MqException notFound(Map<String, String> metadata) {
        return new MqException(
                Status.Code.NOT_FOUND, "TOPIC_NOT_FOUND", "missing", false, false, Optional.empty(), metadata, null);
    }
}
