package io.mq.jms.internal.consumer;

import io.mq.client.Admin;
import io.mq.client.Page;
import io.mq.client.QueuedMessage;
import io.mq.jms.MqDestination;
import io.mq.jms.internal.client.JmsErrors;
import io.mq.jms.internal.context.Unchecked;
import io.mq.jms.internal.destination.ConnectionScope;
import io.mq.jms.internal.destination.Sources;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.Queue;
import jakarta.jms.QueueBrowser;
import java.util.Enumeration;
import java.util.NoSuchElementException;
import java.util.function.BooleanSupplier;

/** Lists the messages that wait in a queue, one page at a time. It does not see those that consumers have prefetched. */
public final class MqBrowser implements QueueBrowser {
    private final ConnectionScope scope;
    private final MqDestination queue;
    private final String selector;
    private final BooleanSupplier isSessionClosed;
    private volatile boolean isClosed;

    private MqBrowser(ConnectionScope scope, MqDestination queue, String selector, BooleanSupplier isSessionClosed) {
        this.scope = scope;
        this.queue = queue;
        this.selector = selector == null || selector.isBlank() ? null : selector;
        this.isSessionClosed = isSessionClosed;
    }

    /** Creates a browser, and has the broker check the queue and the selector. */
    public static QueueBrowser open(
            ConnectionScope scope, Queue queue, String selector, BooleanSupplier isSessionClosed) throws JMSException {
        MqBrowser browser = new MqBrowser(scope, MqDestination.from(queue), selector, isSessionClosed);
        if (browser.selector == null) {
            scope.resolver().resolve(browser.queue);
        } else {
            scope.resolver().checkReader(browser.queue, browser.queue.brokerName(), browser.selector);
            browser.fetch("");
        }
        return browser;
    }

    private Page<QueuedMessage> fetch(String token) throws JMSException {
        requireOpen();
        Admin admin = scope.shared().client().admin();
        return scope.resolver()
                .using(
                        queue,
                        topic -> JmsErrors.await(admin.queue(topic, topic)
                                .browse(selector == null ? "" : Sources.strict(selector), token)));
    }

    @Override
    public Enumeration<Message> getEnumeration() throws JMSException {
        return new Cursor(fetch(""));
    }

    @SuppressWarnings("JdkObsolete") // QueueBrowser prescribes the type.
    private final class Cursor implements Enumeration<Message> {
        private Page<QueuedMessage> page;
        private int index;

        Cursor(Page<QueuedMessage> first) {
            page = first;
        }

        @Override
        public boolean hasMoreElements() {
            while (index == page.items().size() && page.nextToken().isPresent()) {
                page = Unchecked.call(() -> fetch(page.nextToken().orElseThrow()));
                index = 0;
            }
            return index < page.items().size();
        }

        @Override
        public Message nextElement() {
            if (!hasMoreElements()) {
                throw new NoSuchElementException("the browser has reached the end of " + queue);
            }
            return scope.decoder().decode(page.items().get(index++), Unchecked.call(queue::brokerName), queue);
        }
    }

    @Override
    public Queue getQueue() throws JMSException {
        requireOpen();
        return (Queue) queue;
    }

    @Override
    public String getMessageSelector() throws JMSException {
        requireOpen();
        return selector;
    }

    private void requireOpen() throws JMSException {
        if (isClosed || isSessionClosed.getAsBoolean()) {
            throw JmsErrors.closed("browser");
        }
    }

    @Override
    public void close() {
        isClosed = true;
    }
}
