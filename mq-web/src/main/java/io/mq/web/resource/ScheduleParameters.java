package io.mq.web.resource;

import io.mq.core.search.ScheduleQuery;
import jakarta.ws.rs.QueryParam;
import java.time.Instant;
import java.util.Optional;

/**
 * The query parameters that select scheduled messages. Unlike {@link SearchParameters}, they have no page size, which a
 * caller could mistake for a limit on what is cancelled.
 */
public class ScheduleParameters extends MatchParameters {

    @QueryParam("dueFrom")
    private Instant dueFrom;

    @QueryParam("dueUntil")
    private Instant dueUntil;

    @QueryParam("since")
    private Instant since;

    @QueryParam("until")
    private Instant until;

    ScheduleQuery toQuery(String topic) {
        return new ScheduleQuery(
                topic,
                partition(),
                criteria(),
                Optional.ofNullable(dueFrom),
                Optional.ofNullable(dueUntil),
                Optional.ofNullable(since),
                Optional.ofNullable(until),
                cursor());
    }
}
