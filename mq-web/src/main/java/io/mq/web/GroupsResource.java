package io.mq.web;

import io.mq.core.broker.Page;
import io.mq.core.session.Session;
import io.mq.web.GroupJson.CommitOffset;
import io.mq.web.GroupJson.CommittedOffset;
import io.mq.web.GroupJson.GroupConfig;
import io.mq.web.GroupJson.GroupDetails;
import io.mq.web.GroupJson.GroupList;
import io.mq.web.GroupJson.GroupOffsets;
import io.mq.web.GroupJson.SeekGroup;
import io.mq.web.GroupJson.SoughtGroup;
import io.mq.web.request.Required;
import jakarta.enterprise.context.RequestScoped;
import jakarta.inject.Inject;
import jakarta.ws.rs.Consumes;
import jakarta.ws.rs.DELETE;
import jakarta.ws.rs.DefaultValue;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.PATCH;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.PUT;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.QueryParam;
import jakarta.ws.rs.core.MediaType;
import jakarta.ws.rs.core.Response;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** Consumer groups: who is in them and how far they have come. */
@Path("groups")
@RequestScoped
@Produces(MediaType.APPLICATION_JSON)
public class GroupsResource {

    @Inject
    private Session session;

    @GET
    @CaughtUp
    public GroupList list(
            @QueryParam("prefix") @DefaultValue("") String prefix,
            @QueryParam("pageToken") @DefaultValue("") String pageToken,
            @QueryParam("pageSize") @DefaultValue("0") Integer pageSize) {
        Page<String> page =
                Page.of(session.groups(), Function.identity(), new Page.Request(prefix, pageToken, pageSize));
        return new GroupList(page.items(), page.nextToken().isEmpty() ? null : page.nextToken());
    }

    @GET
    @CaughtUp
    @Path("{group}")
    public GroupDetails describe(@PathParam("group") String group) {
        return GroupDetails.of(session.describeGroup(group));
    }

    @PATCH
    @Path("{group}")
    @Consumes(MediaType.APPLICATION_JSON)
    public CompletionStage<GroupConfig> alter(@PathParam("group") String group, GroupConfig change) {
        return session.queues().alterGroup(group, change.toChange()).thenApply(GroupConfig::of);
    }

    @PUT
    @Path("{group}")
    @Consumes(MediaType.APPLICATION_JSON)
    public CompletionStage<GroupConfig> put(@PathParam("group") String group, GroupConfig change) {
        return alter(group, change);
    }

    @DELETE
    @Path("{group}")
    public CompletionStage<Response> delete(@PathParam("group") String group) {
        return session.deleteGroup(group)
                .thenApply(deleted -> Response.noContent().build());
    }

    @GET
    @CaughtUp
    @Path("{group}/offsets")
    public GroupOffsets offsets(@PathParam("group") String group, @QueryParam("topic") @Required String topic) {
        return GroupOffsets.of(session.offsets(group, topic));
    }

    @PUT
    @Path("{group}/offsets")
    @Consumes(MediaType.APPLICATION_JSON)
    public CompletionStage<CommittedOffset> commit(@PathParam("group") String group, CommitOffset commit) {
        return session.commit(
                        group,
                        commit.topic(),
                        commit.partition() == null ? 0 : commit.partition(),
                        commit.offset(),
                        commit.metadata() == null ? "" : commit.metadata())
                .thenApply(committed -> new CommittedOffset(committed.offset()));
    }

    @POST
    @Path("{group}/seek")
    @Consumes(MediaType.APPLICATION_JSON)
    public CompletionStage<SoughtGroup> seek(@PathParam("group") String group, SeekGroup seek) {
        return session.seek(seek.asRequest(group)).thenApply(SoughtGroup::of);
    }
}
