package io.mq.embedded;

import org.junit.jupiter.api.TestInstance.Lifecycle;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;
import org.junit.jupiter.api.extension.ExtensionContext.Store;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.junit.jupiter.api.extension.TestInstancePreDestroyCallback;

/**
 * Starts and closes an {@link EmbeddedBroker} for JUnit Jupiter, and supplies it to parameters of that type.
 *
 * <p>In an instance field with {@code @RegisterExtension}, each test gets a new broker. In a static field, or with
 * {@code @ExtendWith} on a class, the tests of the class share one.
 */
public final class EmbeddedBrokerExtension
        implements BeforeAllCallback, BeforeEachCallback, TestInstancePreDestroyCallback, ParameterResolver {

    private static final Namespace NAMESPACE = Namespace.create(EmbeddedBrokerExtension.class);

    private final EmbeddedBroker.Builder builder;

    /** Null while no broker runs. */
    private EmbeddedBroker broker;

    /** Test classes that inherit a static field can run concurrently. The last one closes the broker. */
    private int users;

    /** JUnit closes this after the callbacks of all extensions, so Spring, for example, can close its clients first. */
    @SuppressWarnings("deprecation") // Before 5.13, JUnit closes only a CloseableResource.
    private final class Lifetime implements Store.CloseableResource, AutoCloseable {
        @Override
        public void close() {
            release();
        }
    }

    public EmbeddedBrokerExtension() {
        this(EmbeddedBroker.builder());
    }

    public EmbeddedBrokerExtension(EmbeddedBroker.Builder builder) {
        this.builder = builder;
    }

    /** Returns the broker. Starts it if necessary, so that field initializers and other extensions can use it. */
    public synchronized EmbeddedBroker broker() {
        if (broker == null) {
            broker = builder.start();
        }
        return broker;
    }

    private synchronized void release() {
        if (--users > 0) {
            return;
        }
        EmbeddedBroker running = broker;
        broker = null;
        if (running != null) {
            running.close();
        }
    }

    @Override
    public void beforeAll(ExtensionContext context) {
        startIn(context);
    }

    @Override
    public void beforeEach(ExtensionContext context) {
        startIn(context);
    }

    /** JUnit runs the field initializers of a disabled test, which may start the broker, but not {@link #beforeEach}. */
    @Override
    public void preDestroyTestInstance(ExtensionContext context) {
        closeWith(context);
    }

    private void startIn(ExtensionContext context) {
        closeWith(context);
        broker();
    }

    private synchronized void closeWith(ExtensionContext context) {
        // A store inherits the values of enclosing contexts, so the outermost context owns the broker.
        Store store = context.getStore(NAMESPACE);
        if (store.get(this) == null) {
            store.put(this, new Lifetime());
            users++;
        }
    }

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
        return parameter.getParameter().getType() == EmbeddedBroker.class;
    }

    @Override
    public EmbeddedBroker resolveParameter(ParameterContext parameter, ExtensionContext context) {
        // With this lifecycle, the constructor runs before beforeAll, and no callback follows if it fails.
        if (context.getTestInstanceLifecycle().orElse(null) == Lifecycle.PER_CLASS) {
            closeWith(context);
        }
        return broker();
    }
}
