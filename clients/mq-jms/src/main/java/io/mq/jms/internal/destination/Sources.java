package io.mq.jms.internal.destination;

import io.mq.client.Claim;
import io.mq.client.ConnectionRecord;
import io.mq.client.QueueReceiver;
import io.mq.client.ReceiverConfig;
import io.mq.jms.MqDestination;
import io.mq.jms.internal.client.JmsErrors;
import io.mq.jms.internal.client.Option;
import io.mq.jms.internal.message.MqTemporaryQueue;
import io.mq.jms.internal.message.MqTemporaryTopic;
import io.mq.jms.internal.message.TemporaryOwner;
import jakarta.jms.IllegalStateException;
import jakarta.jms.InvalidDestinationException;
import jakarta.jms.JMSException;
import jakarta.jms.Queue;
import jakarta.jms.TemporaryQueue;
import jakarta.jms.TemporaryTopic;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;

/**
 * Attaches a connection's consumers to queues and subscriptions, and owns its temporary destinations. Thread-safe.
 *
 * <p>A session may acknowledge a message after its consumer has closed. A temporary destination or non-durable
 * subscription is therefore removed from the broker only when its delivered messages are settled.
 */
public final class Sources implements TemporaryOwner {
    /** Has the form of the name that the broker gives to the group of an unnamed subscription. */
    private static final String UNNAMED_GROUP = "tmp.0000000000000000";

    private final ConnectionScope scope;
    private final Map<MqDestination, Claim> temporaries = new ConcurrentHashMap<>();

    /** The sources that are open or have unsettled messages. */
    private final Set<Source> active = ConcurrentHashMap.newKeySet();

    Sources(ConnectionScope scope) {
        this.scope = scope;
    }

    public TemporaryQueue createTemporaryQueue() throws JMSException {
        Claim claim = scope.claim(ConnectionRecord::createTemporaryQueue);
        return own(new MqTemporaryQueue(claim.name(), this), claim);
    }

    public TemporaryTopic createTemporaryTopic() throws JMSException {
        Claim claim = scope.claim(ConnectionRecord::createTemporaryTopic);
        return own(new MqTemporaryTopic(claim.name(), this), claim);
    }

    private <D extends MqDestination> D own(D destination, Claim claim) {
        temporaries.put(destination, claim);
        scope.shared().known().add(claim.name(), destination);
        return destination;
    }

    @Override
    public void delete(MqDestination destination) throws JMSException {
        Predicate<Source> readsIt = source -> source.destination().equals(destination);
        if (active.stream().filter(readsIt).anyMatch(Source::isOpen)) {
            throw new IllegalStateException(destination + " has a consumer; close it first");
        }
        Claim claim = temporaries.remove(destination);
        if (claim != null) {
            scope.releaseAfter(settled(readsIt), claim::close);
            scope.shared().known().remove(claim.name());
        } else if (exists(destination)) {
            throw new IllegalStateException(destination + " belongs to another connection; delete it there");
        }
    }

    private boolean exists(MqDestination destination) throws JMSException {
        try {
            scope.resolver().resolve(destination);
            return true;
        } catch (InvalidDestinationException | IllegalStateException deletedOrClosed) {
            return false;
        }
    }

    /** Returns the claim on a temporary destination, or null for any other destination. */
    private Claim requireConsumable(MqDestination destination) throws JMSException {
        Claim claim = temporaries.get(destination);
        if (claim == null && destination.isTemporary()) {
            throw new InvalidDestinationException(
                    destination + " was deleted or belongs to another connection; only its creator can consume it");
        }
        return claim;
    }

    /** Attaches a consumer. The selector is empty for all messages, and a queue ignores the subscription. */
    public Source open(MqDestination destination, String selector, Subscription subscription) throws JMSException {
        Claim temporary = requireConsumable(destination);
        if (destination instanceof Queue) {
            scope.resolver().checkReader(destination, destination.brokerName(), selector);
            return scope.resolver()
                    .using(
                            destination,
                            topic -> track(new Source(
                                    destination, topic, receiver(topic, topic, selector, temporary), () -> {})));
        }
        if (subscription.isDurable() && temporary != null) {
            throw new InvalidDestinationException(
                    "a temporary topic cannot have a durable subscription; use a non-durable one");
        }
        if (subscription.isDurable() && !subscription.isShared() && scope.clientId() == null) {
            throw new IllegalStateException(
                    "an unshared durable subscription needs a client id; set one, or use a shared subscription");
        }
        String filter = subscription.noLocal() ? withoutLocal(selector) : selector;
        String group = subscription.isDurable() || subscription.isShared()
                ? group(subscription.isDurable(), subscription.name())
                : UNNAMED_GROUP;
        scope.resolver().checkReader(destination, group, filter);
        Claim claim = scope.resolver().using(destination, topic -> subscribe(group, topic, filter, subscription));
        try {
            QueueReceiver receiver = receiver(claim.name(), destination.brokerName(), "", claim);
            Runnable detach = subscription.isDurable()
                    ? () -> ConnectionScope.release(claim::close)
                    : () -> scope.releaseAfter(receiver.ended(), claim::close);
            return track(new Source(destination, claim.name(), receiver, detach));
        } catch (JMSException e) {
            ConnectionScope.release(claim::close);
            throw e;
        }
    }

    /** Attaches a consumer to a closed source of any connection. Only a queue's source can be reopened. */
    public boolean tryReopen(Source source) throws JMSException {
        requireConsumable(source.destination());
        boolean isReopened = source.destination() instanceof Queue && JmsErrors.call(source::tryReopen);
        if (isReopened && !active.contains(source)) {
            track(source);
        }
        return isReopened;
    }

    private String withoutLocal(String selector) {
        String remote =
                "(\"%1$s\" IS NULL OR \"%1$s\" <> '%2$s')".formatted(ConnectionScope.ORIGIN_HEADER, scope.origin());
        return selector.isEmpty() ? remote : "(" + selector + ") AND " + remote;
    }

    private Claim subscribe(String group, String topic, String filter, Subscription subscription) throws JMSException {
        if (!subscription.isDurable() && !subscription.isShared()) {
            return scope.claim(record -> record.subscribe(topic, filter));
        }
        Claim claim = scope.claim(record -> subscription.isDurable()
                ? record.subscribeDurable(group, topic, filter, subscription.isShared())
                : record.subscribeShared(group, topic, filter));
        scope.shared().attemptsCheck().start(group, scope.options());
        return claim;
    }

    private String group(boolean isDurable, String name) throws JMSException {
        if (name == null || name.isEmpty()) {
            throw new InvalidDestinationException("the subscription name is null or empty; give it a name");
        }
        return GroupNames.of(isDurable, scope.clientId(), name);
    }

    private QueueReceiver receiver(String group, String topic, String selector, Claim claim) throws JMSException {
        ReceiverConfig.Builder config = ReceiverConfig.group(group, topic)
                .priorityOrder(true)
                .redeliveryDelay(scope.options().millis(Option.REDELIVERY_DELAY_MILLIS));
        if (scope.options().values().containsKey(Option.PREFETCH)) {
            config.prefetch(scope.options().number(Option.PREFETCH));
        }
        if (!selector.isEmpty()) {
            config.selector(strict(selector));
        }
        if (claim != null) {
            config.consumerId(claim.newConsumerId());
        }
        return JmsErrors.call(() -> scope.shared().openReceiver(config.build()));
    }

    /** Returns the selector in the form that makes the broker apply the specification's rules for types. */
    public static String strict(String selector) {
        return "jms:" + selector;
    }

    private Source track(Source source) {
        active.add(source);
        var _ = source.receiver().ended().whenComplete((nothing, failure) -> {
            active.remove(source);
            if (failure != null && source.isOpen()) {
                scope.report(failure);
            }
        });
        return source;
    }

    public void unsubscribe(String name) throws JMSException {
        String group = group(true, name);
        for (Source source : active) {
            if (source.group().equals(group)) {
                requireEnded(source, name);
            }
        }
        JmsErrors.run(() -> scope.shared().client().destinations().unsubscribe(group));
    }

    private static void requireEnded(Source source, String name) throws JMSException {
        if (!source.isOpen()) {
            // Closing again waits for the settlements in flight.
            source.close();
        }
        if (!source.receiver().ended().isDone()) {
            throw new IllegalStateException(
                    "the subscription '%s' is in use; close its consumers and acknowledge their messages first"
                            .formatted(name));
        }
    }

    private CompletableFuture<?> settled(Predicate<Source> which) {
        return CompletableFuture.allOf(active.stream()
                .filter(which)
                .map(source -> source.receiver().ended())
                .toArray(CompletableFuture<?>[]::new));
    }

    /** Returns a future that completes when no message is unsettled. */
    CompletableFuture<?> close() {
        temporaries.values().forEach(claim -> scope.shared().known().remove(claim.name()));
        return settled(source -> true);
    }
}
