package io.mq.web.resource;

import io.mq.core.plan.Confirmation;
import io.mq.core.plan.Planned;
import io.mq.web.representation.PlanJson;
import jakarta.ws.rs.QueryParam;
import jakarta.ws.rs.core.Response;

/** The query parameters of a destructive request that has no body. */
public class PlanParameters {

    @QueryParam("dryRun")
    private Boolean dryRun;

    @QueryParam("plan")
    private String plan;

    Confirmation confirmation() {
        return PlanJson.confirmation(dryRun, plan);
    }

    static Response planOrNoContent(Planned<?> deletion) {
        return deletion.plan()
                .map(plan -> Response.ok(PlanJson.DryRun.of(plan)))
                .orElseGet(Response::noContent)
                .build();
    }
}
