package io.mq.ra.outbound;

import io.mq.jms.internal.context.Unchecked;
import io.mq.jms.internal.spi.ProviderConsumer;
import io.mq.jms.internal.spi.ProviderSession;
import jakarta.jms.CompletionListener;
import jakarta.jms.Destination;
import jakarta.jms.JMSException;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.QueueBrowser;
import jakarta.jms.QueueReceiver;
import jakarta.jms.QueueSender;
import jakarta.jms.QueueSession;
import jakarta.jms.Session;
import jakarta.jms.TemporaryQueue;
import jakarta.jms.TemporaryTopic;
import jakarta.jms.TopicPublisher;
import jakarta.jms.TopicSession;
import jakarta.jms.TopicSubscriber;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * An application's view of a pooled session. Proxies for it and its children (producers, consumers and browsers) forward
 * all calls that the container allows. Closing it closes the children, but leaves the physical session open.
 */
final class SessionHandle {
    private static final Class<?>[] SESSION_TYPES = {QueueSession.class, TopicSession.class, ProviderSession.class};

    private static final List<Class<?>> CHILD_TYPES = List.of(
            MessageProducer.class,
            QueueSender.class,
            TopicPublisher.class,
            MessageConsumer.class,
            QueueReceiver.class,
            TopicSubscriber.class,
            ProviderConsumer.class,
            QueueBrowser.class);

    private final ConnectionHandle connection;
    private final int acknowledgeMode;
    private final Set<AutoCloseable> children = ConcurrentHashMap.newKeySet();

    private volatile boolean isOpen = true;

    SessionHandle(ConnectionHandle connection, int acknowledgeMode) {
        this.connection = connection;
        this.acknowledgeMode = acknowledgeMode;
    }

    Session proxy() {
        return (Session) newProxy(SESSION_TYPES, (proxy, method, arguments) -> callSession(method, arguments));
    }

    boolean isOpen() {
        return isOpen;
    }

    boolean hasChildren() {
        return !children.isEmpty();
    }

    void close() throws JMSException {
        isOpen = false;
        JMSException failure = null;
        for (AutoCloseable child : children) {
            try {
                child.close();
            } catch (Exception e) {
                failure = new JMSException("cannot close %s: %s".formatted(child, e.getMessage()), null, e);
            }
        }
        children.clear();
        if (failure != null) {
            throw failure;
        }
    }

    private Object callSession(Method method, Object[] arguments) throws Throwable {
        if (method.getName().equals("close")) {
            close();
            return null;
        }
        if (method.getName().equals("run")) {
            throw Unchecked.of(Restrictions.listener());
        }
        if (!isOpen) {
            throw new jakarta.jms.IllegalStateException("the session is closed; create a new one");
        }
        return switch (method.getName()) {
            case "getTransacted" -> false;
            case "getAcknowledgeMode" -> acknowledgeMode;
            case "commit", "rollback" -> throw Restrictions.forbidden("local transactions", "use a JTA transaction");
            default -> adopt(forward(connection.managed().physical().session(), method, arguments));
        };
    }

    private Object adopt(Object created) throws JMSException {
        if (created instanceof TemporaryQueue || created instanceof TemporaryTopic) {
            connection.managed().addTemporary((Destination) created);
        }
        if (!(created instanceof AutoCloseable child)) {
            return created;
        }
        children.add(child);
        Class<?>[] types =
                CHILD_TYPES.stream().filter(type -> type.isInstance(child)).toArray(Class<?>[]::new);
        return newProxy(types, (proxy, method, arguments) -> {
            if (method.getName().equals("close")) {
                children.remove(child);
            }
            return forward(child, method, arguments);
        });
    }

    private static Object forward(Object target, Method method, Object[] arguments) throws Throwable {
        if (method.getName().endsWith("MessageListener")) {
            throw Restrictions.listener();
        }
        if (Arrays.asList(method.getParameterTypes()).contains(CompletionListener.class)) {
            throw Restrictions.forbidden("asynchronous sends", "send without a CompletionListener");
        }
        try {
            return method.invoke(target, arguments);
        } catch (InvocationTargetException e) {
            throw e.getCause();
        }
    }

    @SuppressWarnings("ReferenceEquality") // This is the proxy's own equals.
    private static Object newProxy(Class<?>[] types, InvocationHandler handler) {
        return Proxy.newProxyInstance(
                SessionHandle.class.getClassLoader(), types, (proxy, method, arguments) -> switch (method.getName()) {
                    case "equals" -> proxy == arguments[0];
                    case "hashCode" -> System.identityHashCode(proxy);
                    case "toString" -> "pooled " + types[0].getSimpleName();
                    default -> handler.invoke(proxy, method, arguments);
                });
    }
}
