package io.mq.kafka.group;

import io.mq.batch.NameEscapes;
import io.mq.core.broker.Broker;
import io.mq.core.broker.group.KafkaGroups;
import io.mq.core.error.Failures;
import io.mq.core.error.Reason;
import io.mq.core.session.KafkaGroupSession;
import io.mq.kafka.api.Call;
import io.mq.kafka.api.KafkaErrors;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;

/** The steps that all group requests share: naming the group, authorizing the caller, and finding the coordinator. */
record GroupRequests(Broker broker, Coordinators coordinators) {

    /** Returns mq's name of a Kafka group, whose id may contain any character. */
    static String nameOf(String groupId) {
        return NameEscapes.ofDestination(groupId);
    }

    KafkaGroups groups() {
        return broker.groups().kafka();
    }

    KafkaGroupSession session(Call call) {
        return new KafkaGroupSession(call.session(), broker);
    }

    /** Checks the permission, and then runs the action on the call's worker with the group's coordinator. */
    <T> CompletableFuture<T> serve(
            Call call,
            String group,
            BiConsumer<KafkaGroupSession, String> permission,
            Function<Coordinator, CompletableFuture<T>> action) {
        return CompletableFuture.completedFuture(group)
                .thenCompose(name -> {
                    permission.accept(session(call), name);
                    return coordinators.of(name);
                })
                .thenComposeAsync(coordinator -> coordinator.serve(action), call.worker());
    }

    static ApiError errorOf(Throwable failure) {
        ApiError error = KafkaErrors.ofGroup(failure);
        boolean isElsewhere = Failures.hasReason(failure, Reason.COMMIT_FENCED)
                || Failures.hasReason(failure, Reason.UPGRADE_UNFINISHED);
        return isElsewhere ? new ApiError(Errors.NOT_COORDINATOR, error.message()) : error;
    }

    static short codeOf(Throwable failure) {
        return errorOf(failure).error().code();
    }

    /** Reserves memory for a response that can be much larger than its request. Clients retry the refusal. */
    static void reserve(Call call, long bytes) {
        if (!call.tryReserve(bytes)) {
            throw Errors.COORDINATOR_LOAD_IN_PROGRESS.exception("the memory for responses is in use; retry");
        }
    }

    static <T> CompletableFuture<List<T>> all(List<CompletableFuture<T>> results) {
        return CompletableFuture.allOf(results.toArray(CompletableFuture[]::new))
                .thenApply(done -> results.stream().map(CompletableFuture::join).toList());
    }
}
