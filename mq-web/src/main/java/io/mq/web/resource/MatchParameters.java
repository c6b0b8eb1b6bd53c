package io.mq.web.resource;

import io.mq.core.filter.Ambiguities;
import io.mq.core.filter.Filter;
import io.mq.core.search.Criteria;
import io.mq.web.representation.EnumNames;
import io.mq.web.request.Field;
import jakarta.ws.rs.DefaultValue;
import jakarta.ws.rs.QueryParam;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.UriInfo;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/** The query parameters of every request that scans a topic's stored or scheduled messages. */
public abstract class MatchParameters {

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

    @Context
    private UriInfo uri;

    Optional<Integer> partition() {
        return Optional.ofNullable(partition);
    }

    String cursor() {
        return cursor;
    }

    Criteria criteria() {
        return new Criteria(
                EnumNames.given(key).map(StandardCharsets.UTF_8::encode),
                PublishResource.headerParameters(uri),
                text,
                Filter.parseForSearch(filter));
    }

    Optional<String> warning() {
        return Ambiguities.warningForSearch(filter);
    }

    /** Rejects empty values. Ignoring {@code key=$UNSET} or a bare {@code dryRun} would cancel more than was meant. */
    void requireValues() {
        uri.getQueryParameters().forEach((name, values) -> {
            boolean isEmpty = values.contains("") || (name.equals("filter") && filter.isBlank());
            if (isEmpty && !name.equals("cursor") && !name.startsWith(PublishResource.HEADER_PARAMETER)) {
                throw Field.invalid(name, "is empty; give it a value or leave it out");
            }
        });
    }
}
