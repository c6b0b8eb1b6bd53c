package io.mq.web.resource;

import io.mq.core.search.Criteria;
import io.mq.core.search.ScheduleQuery;
import io.mq.web.request.Field;
import jakarta.ws.rs.DefaultValue;
import jakarta.ws.rs.QueryParam;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.UriInfo;
import java.time.Instant;
import java.util.Optional;

/**
 * The query parameters that select scheduled messages. Unlike {@link SearchParameters}, they have no page size, which a
 * caller could mistake for a limit on what is cancelled.
 */
public class ScheduleParameters {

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

    @QueryParam("dueFrom")
    private Instant dueFrom;

    @QueryParam("dueUntil")
    private Instant dueUntil;

    @QueryParam("since")
    private Instant since;

    @QueryParam("until")
    private Instant until;

    @QueryParam("cursor")
    @DefaultValue("")
    private String cursor;

    @Context
    private UriInfo uri;

    ScheduleQuery toQuery(String topic) {
        Criteria criteria = SearchParameters.toCriteria(key, text, filter, uri);
        return new ScheduleQuery(
                topic,
                Optional.ofNullable(partition),
                criteria,
                Optional.ofNullable(dueFrom),
                Optional.ofNullable(dueUntil),
                Optional.ofNullable(since),
                Optional.ofNullable(until),
                cursor);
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
