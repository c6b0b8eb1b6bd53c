package io.mq.web.resource;

import io.mq.core.plan.Confirmation;
import io.mq.core.plan.Planned;
import io.mq.web.representation.PlanJson;
import jakarta.ws.rs.QueryParam;
import jakarta.ws.rs.core.MediaType;
import jakarta.ws.rs.core.Response;
import java.util.function.Function;

/** The query parameters of a destructive request that has no body. */
public class PlanParameters {

    @QueryParam("dryRun")
    private Boolean dryRun;

    @QueryParam("plan")
    private String plan;

    Confirmation confirmation() {
        return PlanJson.confirmation(dryRun, plan);
    }

    /** Responds with the plan of a dry run, or else with the action's own response. */
    static <T> Response respond(Planned<T> planned, Function<T, Response.ResponseBuilder> done) {
        return planned.plan()
                .map(plan -> Response.ok(PlanJson.DryRun.of(plan), MediaType.APPLICATION_JSON))
                .orElseGet(() -> done.apply(planned.result()))
                .build();
    }
}
