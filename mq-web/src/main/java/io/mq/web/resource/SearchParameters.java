package io.mq.web.resource;

import io.mq.core.search.Findings;
import io.mq.core.search.Query;
import io.mq.web.representation.Encoding;
import io.mq.web.representation.MessageJson;
import io.mq.web.representation.SearchJson.FoundMessages;
import io.mq.web.request.Within;
import jakarta.ws.rs.DefaultValue;
import jakarta.ws.rs.QueryParam;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** The query parameters that search and tail requests share. */
public class SearchParameters extends MatchParameters {

    @QueryParam("max")
    @DefaultValue("50")
    @Within(min = 1, max = 1000)
    private Integer max;

    @QueryParam("truncate")
    @Within(min = 0, max = Integer.MAX_VALUE)
    private Integer truncate;

    @QueryParam("encoding")
    @DefaultValue("base64")
    private Encoding encoding;

    Query toQuery(String topic) {
        return new Query(
                topic, partition(), criteria(), max, Objects.requireNonNullElse(truncate, Integer.MAX_VALUE), cursor());
    }

    /**
     * Runs a search and sends the messages that it finds.
     *
     * @param search starts the search. It is called again if its result does not fit in the memory budget.
     */
    CompletionStage<FoundMessages> respond(Responder responder, Supplier<CompletionStage<Findings>> search) {
        return responder
                .loadAndMeasure(
                        search,
                        found -> found.hits().stream()
                                .mapToLong(hit -> MessageJson.heapBytes(hit.record()))
                                .sum())
                .thenCompose(found -> responder.sendJson(encoding, body -> FoundMessages.of(found, body, warning())));
    }
}
