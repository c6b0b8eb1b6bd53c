package io.mq.core.queue.lease;

import io.mq.core.backlog.Status;
import io.mq.core.command.queue.SettleCommand.MessageSettlement;
import io.mq.core.command.queue.SettleCommand.SettlementAction;
import io.mq.core.message.DeliveryState;
import io.mq.core.message.QueueId;
import io.mq.core.message.topic.Topic;
import io.mq.core.queue.context.QueueContext;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Lets workers' renewals revive expired leases. A revived lease counts towards the group's concurrency limit, so under
 * such a limit it needs a permit from the coordinator's {@link Throttle}. Thread-safe and non-blocking.
 */
record Revivals(QueueContext context, Throttles throttles) {

    CompletableFuture<List<Optional<DeliveryState>>> settle(
            Topic topic, QueueId queue, List<MessageSettlement> settlements) {
        if (settlements.stream().noneMatch(Revivals::isRenewal)) {
            return context.settle(topic, queue, settlements);
        }
        if (context.state().settings(queue.group()).limits().concurrency() == 0) {
            return context.settle(
                    topic,
                    queue,
                    settlements.stream()
                            .map(each -> isRenewal(each) ? revival(each) : each)
                            .toList());
        }
        return throttles
                .ifCoordinator(queue.group())
                .map(throttle -> settleWithin(throttle, topic, queue, settlements))
                .orElseGet(() -> context.settle(topic, queue, settlements));
    }

    private CompletableFuture<List<Optional<DeliveryState>>> settleWithin(
            Throttle throttle, Topic topic, QueueId queue, List<MessageSettlement> settlements) {
        List<MessageSettlement> permitted = new ArrayList<>(settlements);
        permitted.replaceAll(each -> isRenewal(each) && hasExpired(topic, queue, each) && throttle.tryBorrowForRevival()
                ? revival(each)
                : each);
        int permits = (int) permitted.stream()
                .filter(each -> each.action() == SettlementAction.REVIVE)
                .count();
        return CompletableFuture.completedFuture(permitted)
                .thenCompose(all -> context.settle(topic, queue, all))
                .whenComplete((states, failure) -> throttle.giveBack(permits, 0));
    }

    private boolean hasExpired(Topic topic, QueueId queue, MessageSettlement renewal) {
        return context.state()
                .storedBacklog(queue.group(), topic, queue.partition().partition())
                .flatMap(backlog -> backlog.items().find(renewal.offset()))
                .filter(item -> item.status() == Status.READY)
                .isPresent();
    }

    private static boolean isRenewal(MessageSettlement settlement) {
        return settlement.action() == SettlementAction.RENEW;
    }

    private static MessageSettlement revival(MessageSettlement renewal) {
        return new MessageSettlement(renewal.offset(), renewal.leaseId(), SettlementAction.REVIVE, renewal.delay(), "");
    }
}
