package io.mq.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.mq.proto.MessageQueueServiceGrpc;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class WarningsTest {

    @RegisterExtension
    final ServerFixture server = ServerFixture.with();

    @Test
    void changeOfAMissingGroupIsRefusedUnlessItStatesTheMode() throws IOException {
        var alter = MessageQueueServiceGrpc.getAlterConsumerGroupMethod();

        assertThatThrownBy(() -> warningOf(alter, "consumer_group: 'g' settings {rate_limit: 1}"))
                .hasMessageContaining("'g' does not exist");
        assertThat(warningOf(alter, "consumer_group: 'g' settings {ack_mode: QUEUE}"))
                .isNull();
        assertThat(warningOf(alter, "consumer_group: 'g' settings {rate_limit: 2}"))
                .isNull();
    }

    @Test
    void callsWithAJmsSelectorWarnAboutAHyphenatedName() throws IOException {
        server.createTopic("t", 1);
        String group = "consumer_group: 'g' topics: 't' settings {ack_mode: QUEUE filter: 'jms:größe-max > 3'}";
        String queue = "topic: 't' consumer_group: 'g' selector: 'jms:a-b > 3'";
        String search = "topic: 't' criteria {filter: 'jms:a-b > 3'}";

        assertThat(warningOf(MessageQueueServiceGrpc.getAlterConsumerGroupMethod(), group))
                .contains("gr??e-max");
        assertThat(warningOf(MessageQueueServiceGrpc.getReceiveMethod(), queue)).contains("reads a-b");
        assertThat(warningOf(MessageQueueServiceGrpc.getListQueuedMessagesMethod(), queue + " state: READY"))
                .contains("reads a-b");
        assertThat(warningOf(
                        MessageQueueServiceGrpc.getConsumeMethod(),
                        "init {" + queue.replace("topic", "topics") + " ack_mode: QUEUE}"))
                .contains("reads a-b");
        assertThat(warningOf(MessageQueueServiceGrpc.getListScheduledMethod(), search))
                .contains("reads a-b");
        assertThat(warningOf(MessageQueueServiceGrpc.getCancelMatchingScheduledMethod(), search))
                .contains("reads a-b");
    }

    private <Q extends Message, A> String warningOf(MethodDescriptor<Q, A> method, String request) throws IOException {
        CompletableFuture<Metadata> received = new CompletableFuture<>();
        ClientCall<Q, A> call = server.channel().newCall(method, CallOptions.DEFAULT);
        call.start(
                new ClientCall.Listener<>() {
                    @Override
                    public void onHeaders(Metadata headers) {
                        received.complete(headers);
                    }

                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        received.completeExceptionally(status.asException());
                    }
                },
                new Metadata());
        call.request(1);
        Class<Q> type = ((MethodDescriptor.ReflectableMarshaller<Q>) method.getRequestMarshaller()).getMessageClass();
        call.sendMessage(TextFormat.parse(request, type));
        if (method.getType().clientSendsOneMessage()) {
            call.halfClose();
        }
        Metadata headers = received.join();
        call.cancel("done", null);
        return headers.get(Metadata.Key.of("mq-warning", Metadata.ASCII_STRING_MARSHALLER));
    }
}
