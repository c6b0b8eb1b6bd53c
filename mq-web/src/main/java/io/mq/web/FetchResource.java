package io.mq.web;

import io.mq.core.broker.Fetched;
import io.mq.core.error.BrokerException;
import io.mq.core.error.Reason;
import io.mq.core.session.Session;
import io.mq.web.MessageJson.MessageList;
import io.mq.web.request.Within;
import jakarta.enterprise.context.RequestScoped;
import jakarta.inject.Inject;
import jakarta.ws.rs.DefaultValue;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.QueryParam;
import jakarta.ws.rs.core.MediaType;
import jakarta.ws.rs.core.Response;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletionStage;

/** Messages on their way out, by offset. */
@Path("topics/{topic}/partitions/{partition}/messages")
@RequestScoped
@Produces(MediaType.APPLICATION_JSON)
public class FetchResource {

    private static final int MESSAGES_MAX = 1000;
    private static final int BYTES_MAX = 8 << 20;
    private static final int WAIT_MILLIS_MAX = 30_000;

    @Inject
    private Session session;

    @GET
    public CompletionStage<MessageList> fetch(
            @PathParam("topic") String topic,
            @PathParam("partition") Integer partition,
            @QueryParam("offset") Long offset,
            @QueryParam("max") @DefaultValue("100") @Within(min = 1, max = MESSAGES_MAX) Integer max,
            @QueryParam("maxBytes") @DefaultValue("1048576") @Within(min = 1, max = BYTES_MAX) Integer maxBytes,
            @QueryParam("wait") @DefaultValue("0s") @Within(min = 0, max = WAIT_MILLIS_MAX) Duration wait,
            @QueryParam("encoding") @DefaultValue("base64") Encoding encoding) {
        CompletionStage<Fetched> answer = offset == null
                ? session.fetchOldest(topic, partition, max, maxBytes, wait)
                : session.fetch(topic, partition, offset, max, maxBytes, wait);
        return Answers.apart(answer, fetched -> MessageList.of(fetched, encoding));
    }

    @GET
    @Path("kept")
    public CompletionStage<MessageList> fetchKept(
            @PathParam("topic") String topic,
            @PathParam("partition") Integer partition,
            @QueryParam("offset") @DefaultValue("0") Long offset,
            @QueryParam("encoding") @DefaultValue("base64") Encoding encoding) {
        return Answers.apart(
                session.queues().fetchKept(topic, partition, offset), fetched -> MessageList.of(fetched, encoding));
    }

    @GET
    @Path("{offset}")
    @Produces(MediaType.APPLICATION_OCTET_STREAM)
    public CompletionStage<Response> fetchRaw(
            @PathParam("topic") String topic,
            @PathParam("partition") Integer partition,
            @PathParam("offset") Long offset) {
        return Answers.apart(
                session.fetch(topic, partition, offset, 1, 1, Duration.ZERO), fetched -> raw(fetched, offset));
    }

    private static Response raw(Fetched fetched, long offset) {
        long found = fetched.messages().isEmpty()
                ? fetched.end()
                : fetched.messages().get(0).offset();
        if (found != offset) {
            throw BrokerException.of(
                    Reason.MESSAGE_NOT_FOUND,
                    "the message of offset %d has expired or cannot be read; go on at offset %d"
                            .formatted(offset, found),
                    Map.of("next", Long.toString(found)));
        }
        if (fetched.messages().isEmpty()) {
            throw BrokerException.of(
                    Reason.OFFSET_OUT_OF_RANGE,
                    "the partition has offsets %d to %d".formatted(fetched.start(), fetched.end() - 1),
                    Map.of("start", Long.toString(fetched.start()), "end", Long.toString(fetched.end())));
        }
        return RawMessage.response(fetched, fetched.messages().get(0));
    }
}
