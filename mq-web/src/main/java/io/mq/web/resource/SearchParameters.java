package io.mq.web.resource;

import io.mq.core.filter.Filter;
import io.mq.core.search.Criteria;
import io.mq.core.search.Findings;
import io.mq.core.search.Query;
import io.mq.web.representation.Encoding;
import io.mq.web.representation.EnumNames;
import io.mq.web.representation.MessageJson;
import io.mq.web.representation.SearchJson.FoundMessages;
import io.mq.web.request.Within;
import jakarta.ws.rs.DefaultValue;
import jakarta.ws.rs.QueryParam;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.UriInfo;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** The query parameters that search and tail requests share. */
public class SearchParameters {
    @QueryParam("partition")
    private Integer partition;

    @QueryParam("key")
    @DefaultValue("")
    private String key;

    @QueryParam("text")
    @DefaultValue("")
    private String text;

    @QueryParam("filter")
    @DefaultValue("")
    private String filter;

    @QueryParam("cursor")
    @DefaultValue("")
    private String cursor;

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

    @Context
    private UriInfo uri;

    static Criteria toCriteria(String key, String text, String filter, UriInfo uri) {
        return new Criteria(
                EnumNames.given(key).map(StandardCharsets.UTF_8::encode),
                PublishResource.headerParameters(uri),
                text,
                Filter.parseForSearch(filter));
    }

    Query toQuery(String topic) {
        return new Query(
                topic,
                Optional.ofNullable(partition),
                toCriteria(key, text, filter, uri),
                max,
                Objects.requireNonNullElse(truncate, Integer.MAX_VALUE),
                cursor);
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
                .thenCompose(found -> responder.sendJson(encoding, body -> FoundMessages.of(found, body)));
    }
}
