package io.mq.jms.internal.destination;

/**
 * How a consumer subscribes to a topic.
 *
 * @param name null if the subscription is neither durable nor shared
 */
public record Subscription(String name, boolean isDurable, boolean isShared, boolean noLocal) {
    public static Subscription plain(boolean noLocal) {
        return new Subscription(null, false, false, noLocal);
    }

    public static Subscription durable(String name, boolean noLocal) {
        return new Subscription(name, true, false, noLocal);
    }

    public static Subscription shared(String name, boolean isDurable) {
        return new Subscription(name, isDurable, true, false);
    }
}
