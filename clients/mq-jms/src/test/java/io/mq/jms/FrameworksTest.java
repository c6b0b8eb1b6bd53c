package io.mq.jms;

import static javax.transaction.xa.XAResource.TMFAIL;
import static javax.transaction.xa.XAResource.TMJOIN;
import static javax.transaction.xa.XAResource.TMNOFLAGS;
import static javax.transaction.xa.XAResource.TMSUCCESS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.grpc.Context;
import io.mq.client.RealBroker;
import io.mq.client.internal.transaction.BranchId;
import jakarta.jms.Connection;
import jakarta.jms.IllegalStateException;
import jakarta.jms.InvalidDestinationException;
import jakarta.jms.Message;
import jakarta.jms.Queue;
import jakarta.jms.Session;
import jakarta.jms.XAConnection;
import jakarta.jms.XASession;
import java.io.IOException;
import java.lang.ref.WeakReference;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Repeats the calls that pools, transaction managers and containers make, against a broker in this process. */
@Tag("slow")
@Timeout(90)
class FrameworksTest {
    private static final Queue ORDERS = new MqQueue("orders");
    private static final ThreadLocal<Object> INHERITED = new InheritableThreadLocal<>();

    private static RealBroker broker;
    private final Xid branch = new BranchId(1, UUID.randomUUID().toString().replace("-", ""), "01");
    private MqXAConnectionFactory factory;
    private XAConnection connection;

    @BeforeAll
    static void start(@TempDir Path directory) {
        broker = new RealBroker(directory);
        broker.start();
    }

    @BeforeEach
    void connect() throws Exception {
        factory = new MqXAConnectionFactory("127.0.0.1:" + broker.port() + "?idleTimeoutMillis=0");
        connection = factory.createXAConnection();
    }

    @AfterEach
    void disconnect() throws Exception {
        connection.close();
    }

    @AfterAll
    static void stop() throws IOException {
        broker.stop();
    }

    /** Narayana ends each joined resource before it completes the branch, even one that was delisted. */
    @Test
    void delistedSessionIsUnaffectedByASecondEnd() throws Exception {
        XASession session = connection.createXASession();
        XAResource resource = session.getXAResource();
        resource.start(branch, TMNOFLAGS);
        resource.end(branch, TMSUCCESS);

        resource.end(branch, TMSUCCESS);
        timeOut(resource);

        session.createProducer(ORDERS).send(session.createMessage());
    }

    /** Narayana's timeout misses a resource that is just joining. */
    @Test
    void sessionThatWasNeverEndedCanStartTheNextBranch() throws Exception {
        XAResource first = connection.createXASession().getXAResource();
        XAResource joined = connection.createXASession().getXAResource();
        first.start(branch, TMNOFLAGS);
        joined.start(branch, TMJOIN);
        timeOut(first);

        Xid next = new BranchId(1, "02", "01");
        joined.start(next, TMNOFLAGS);
        joined.end(next, TMSUCCESS);
        joined.commit(next, true);
    }

    @Test
    void timedOutSessionFailsAPoolsValidation() throws Exception {
        XASession session = connection.createXASession();
        session.getXAResource().start(branch, TMNOFLAGS);

        timeOut(session.getXAResource());

        assertThatThrownBy(session::getTransacted).isInstanceOf(IllegalStateException.class);
    }

    @Test
    void lostConnectionTellsItsListenerAndFailsAPoolsValidation() throws Exception {
        ClassLoader application = new ClassLoader() {};
        CompletableFuture<ClassLoader> reported = new CompletableFuture<>();
        connection.setClientID("shop");
        onNewThread(() -> {
            Thread.currentThread().setContextClassLoader(application);
            connection.setExceptionListener(failure -> {
                if ("CONNECTION_LOST".equals(failure.getErrorCode())) {
                    reported.complete(Thread.currentThread().getContextClassLoader());
                }
            });
            return null;
        });

        broker.loseConnectionRecords();
        ClassLoader ofListener = reported.get();

        assertThatThrownBy(connection::getExceptionListener).isInstanceOf(IllegalStateException.class);
        assertThat(ofListener).isSameAs(application);
    }

    /** Atomikos enlists only a resource that has the same resource manager as one that it recovers. */
    @Test
    void moreConnectionsThanASocketHasStreamsAreOneResourceManager() throws Exception {
        XAResource resource = connection.createXASession().getXAResource();
        List<XAConnection> others = new ArrayList<>();
        try {
            for (int i = 0; i < 1001; i++) {
                others.add(factory.createXAConnection());
                others.get(i).setClientID("client-" + i);
            }
            assertThat(others.get(1000).createXASession().getXAResource().isSameRM(resource))
                    .isTrue();
        } finally {
            for (XAConnection other : others) {
                other.close();
            }
        }
    }

    /** gRPC cancels the context of a service method as soon as it has responded. */
    @Test
    void cancelledGrpcContextHasNoEffect() throws Exception {
        connection.close();
        Context.CancellableContext cancelled = Context.ROOT.withCancellation();
        cancelled.cancel(null);

        connection = cancelled.call(factory::createXAConnection);
        Session session = connection.createSession();

        cancelled.run(() -> assertThatThrownBy(() -> session.unsubscribe("missing"))
                .isInstanceOf(InvalidDestinationException.class));
    }

    @Test
    void schedulingPeriodIsRefused() throws Exception {
        Session session = connection.createSession();
        Message message = session.createMessage();
        message.setLongProperty("AMQ_SCHEDULED_PERIOD", 1000);

        assertThatThrownBy(() -> session.createProducer(ORDERS).send(message)).hasMessageContaining("setDeliveryDelay");
    }

    @Test
    void pooledConnectionDoesNotRetainTheApplicationThatOpenedIt() throws Exception {
        connection.close();

        WeakReference<ClassLoader> undeployed = onNewThread(this::connectAsApplication);

        await().atMost(Duration.ofSeconds(30)).until(() -> {
            System.gc();
            return undeployed.refersTo(null);
        });
    }

    /** A new thread inherits the context class loader, thread locals, and the protection domains on the stack. */
    private WeakReference<ClassLoader> connectAsApplication() throws Exception {
        URL classes = getClass().getProtectionDomain().getCodeSource().getLocation();
        try (URLClassLoader loader = new URLClassLoader(new URL[] {classes}, null)) {
            Thread.currentThread().setContextClassLoader(loader);
            INHERITED.set(loader);
            Callable<?> work = () -> {
                connection = factory.createXAConnection();
                try (Connection own = factory.createConnection()) {
                    own.setExceptionListener(failure -> {});
                }
                return null;
            };
            loader.loadClass(Application.class.getName())
                    .getMethod("run", Callable.class)
                    .invoke(null, work);
            return new WeakReference<>(loader);
        }
    }

    public static final class Application {
        private Application() {}

        public static Object run(Callable<?> work) throws Exception {
            return work.call();
        }
    }

    private void timeOut(XAResource resource) throws Exception {
        onNewThread(() -> {
            resource.end(branch, TMFAIL);
            resource.rollback(branch);
            return null;
        });
    }

    private static <T> T onNewThread(Callable<T> work) throws Exception {
        FutureTask<T> task = new FutureTask<>(work);
        new Thread(task).start();
        return task.get();
    }
}
