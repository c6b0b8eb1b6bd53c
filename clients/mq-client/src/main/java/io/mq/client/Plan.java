package io.mq.client;

import io.mq.client.internal.connection.Connection;
import io.mq.client.internal.connection.Unary;
import io.mq.proto.PlanRequest;
import io.mq.proto.PlanResponse;
import io.mq.shaded.proto.MessageQueueServiceGrpc;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * What a destructive action would do, as the broker has computed it. Show the {@link #effects}, and {@link #confirm}
 * them:
 *
 * <pre>{@code
 * Plan<Void> plan = admin.planDeleteTopic("orders").join();
 * plan.effects().forEach(effect -> System.out.println(effect.text()));
 * plan.confirm().join();
 * }</pre>
 *
 * <p>Immutable.
 *
 * @param <T> the result of the action
 */
public final class Plan<T> {

    /**
     * One consequence of the action.
     *
     * @param kind such as {@code messages}, {@code scheduled}, {@code unsettled} or {@code dead_letters}; later servers
     *     may add kinds
     * @param count an upper bound where the text says so
     * @param text a sentence to show as it is
     */
    public record Effect(String kind, long count, String text) {}

    private final Connection connection;
    private final Function<String, PlanRequest.Builder> request;
    private final Function<String, CompletableFuture<T>> action;
    private final PlanResponse response;

    private Plan(
            Connection connection,
            Function<String, PlanRequest.Builder> request,
            Function<String, CompletableFuture<T>> action,
            PlanResponse response) {
        this.connection = connection;
        this.request = request;
        this.action = action;
        this.response = response;
    }

    /** Both functions take the plan to put into the action's request. */
    static <T> CompletableFuture<Plan<T>> of(
            Connection connection,
            Function<String, PlanRequest.Builder> request,
            Function<String, CompletableFuture<T>> action) {
        return new Plan<>(connection, request, action, PlanResponse.getDefaultInstance()).refresh();
    }

    /** Returns an empty list if nothing is lost or repeated. */
    public List<Effect> effects() {
        return response.getEffectsList().stream()
                .map(effect -> new Effect(effect.getKind(), effect.getCount(), effect.getText()))
                .toList();
    }

    /**
     * Runs the action. If it would now do more or something else, it changes nothing and fails with
     * {@code PLAN_CHANGED}; {@link #refresh} then returns the plan to confirm instead.
     */
    public CompletableFuture<T> confirm() {
        return action.apply(response.getPlan());
    }

    /** Returns the action's current plan. If traffic has outdated this plan, the new one accepts further traffic. */
    public CompletableFuture<Plan<T>> refresh() {
        return Unary.call(
                        connection,
                        MessageQueueServiceGrpc.getPlanMethod(),
                        request.apply(response.getPlan()).build())
                .thenApply(current -> new Plan<>(connection, request, action, current));
    }
}
