package io.mq.ra;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mq.jms.internal.spi.NamedXid;
import io.mq.ra.outbound.MqManagedConnectionFactory;
import jakarta.jms.Connection;
import jakarta.jms.ConnectionFactory;
import jakarta.jms.InvalidDestinationRuntimeException;
import jakarta.jms.JMSContext;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Queue;
import jakarta.jms.Session;
import jakarta.resource.ResourceException;
import jakarta.resource.spi.ConnectionRequestInfo;
import jakarta.resource.spi.LocalTransaction;
import jakarta.resource.spi.ManagedConnection;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.FutureTask;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class OutboundTest extends WithAdapter {
    private final MqManagedConnectionFactory pool = new MqManagedConnectionFactory();
    private final List<ManagedConnection> opened = new ArrayList<>();
    private final List<ConnectionRequestInfo> requests = new ArrayList<>();

    private final ConnectionFactory factory = (ConnectionFactory) pool.createConnectionFactory((source, request) -> {
        ManagedConnection managed = source.createManagedConnection(null, request);
        opened.add(managed);
        requests.add(request);
        return managed.getConnection(null, request);
    });

    OutboundTest() {
        pool.setResourceAdapter(adapter);
    }

    @AfterEach
    void destroyPool() throws ResourceException {
        for (ManagedConnection managed : opened) {
            managed.destroy();
        }
    }

    @Test
    void workOfAClosedConnectionFollowsItsTransaction() throws Exception {
        send(ORDERS, "a");
        JMSContext context = factory.createContext();
        LocalTransaction transaction = opened.get(0).getLocalTransaction();
        transaction.begin();
        context.createConsumer(ORDERS).receive();
        context.createProducer().send(ORDERS, "b");
        context.close();

        transaction.rollback();

        assertThat(nextOrder()).isEqualTo("a#2");
        send(ORDERS, "c");
        assertThat(nextOrder()).isEqualTo("c#1");
    }

    @Test
    void workDoesNotEscapeABranchThatAnotherThreadHasEnded() throws Exception {
        send(ORDERS, "a");
        JMSContext context = factory.createContext();
        LocalTransaction transaction = opened.get(0).getLocalTransaction();
        transaction.begin();
        FutureTask<Void> timeout = new FutureTask<>(() -> {
            transaction.rollback();
            return null;
        });
        new Thread(timeout).start();
        timeout.get();

        assertThatThrownBy(context.createConsumer(ORDERS)::receive).hasMessageContaining("another thread");
        assertThatThrownBy(() -> context.createProducer().send(ORDERS, "b")).hasMessageContaining("another thread");
        assertThatThrownBy(opened.get(0)::cleanup).isInstanceOf(ResourceException.class);
        assertThat(nextOrder()).isEqualTo("a#1");
    }

    @Test
    void failedBranchEndsQuietlyButCannotCommit() throws Exception {
        factory.createContext();
        factory.createContext();
        XAResource first = opened.get(0).getXAResource();
        XAResource second = opened.get(1).getXAResource();
        Xid xid = NamedXid.random();
        first.start(xid, XAResource.TMNOFLAGS);
        second.start(xid, XAResource.TMJOIN);

        first.end(xid, XAResource.TMFAIL);
        second.end(xid, XAResource.TMSUCCESS);

        assertThatThrownBy(() -> first.prepare(xid))
                .hasFieldOrPropertyWithValue("errorCode", XAException.XA_RBROLLBACK);
    }

    @Test
    void sessionModeIsIgnoredWithoutATransaction() {
        JMSContext context = factory.createContext(JMSContext.SESSION_TRANSACTED);

        context.createProducer().send(ORDERS, "a");

        assertThat(nextOrder()).isEqualTo("a#1");
        assertThat(context.getTransacted()).isFalse();
        context.recover();
        context.acknowledge();
    }

    @Test
    void forbiddenMethodsExplainThemselves() throws Exception {
        Connection connection = factory.createConnection();
        Session session = connection.createSession();

        assertThat(List.<ThrowingCallable>of(
                        connection::createSession,
                        connection::stop,
                        () -> connection.setClientID("a"),
                        () -> connection.setExceptionListener(failure -> {}),
                        session::commit,
                        session::run,
                        () -> session.createConsumer(ORDERS).setMessageListener(message -> {}),
                        () -> session.createProducer(ORDERS).send(session.createMessage(), null),
                        () -> factory.createContext().createContext(JMSContext.AUTO_ACKNOWLEDGE)))
                .allSatisfy(call -> assertThatThrownBy(call).hasMessageStartingWith("Jakarta EE does not allow"));
        session.close();
        connection.createSession();
    }

    @Test
    void returnToThePoolLeavesNothingOfTheBorrower() throws Exception {
        Session session = factory.createConnection().createSession();
        Queue temporary = session.createTemporaryQueue();
        MessageConsumer consumer = session.createConsumer(temporary);

        opened.get(0).cleanup();

        assertThatThrownBy(session::createMessage).hasMessageContaining("closed");
        assertThatThrownBy(consumer::receiveNoWait).hasMessageContaining("closed");
        assertThatThrownBy(() -> send(temporary, "a")).isInstanceOf(InvalidDestinationRuntimeException.class);
    }

    @Test
    void connectionsOfAPoolShareItsClientIdAndItsBranches() throws Exception {
        pool.setClientId("shop");

        assertThat(factory.createContext().getClientID()).isEqualTo("shop");
        assertThat(factory.createContext().getClientID()).isEqualTo("shop");
        assertThat(opened.get(0).getXAResource().isSameRM(opened.get(1).getXAResource()))
                .isTrue();
    }

    @Test
    void connectionServesOnlyItsOwnCredentials() throws Exception {
        pool.setUrl(adapter.getUrl() + "?lazyConnect=true");
        factory.createConnection("ann", "right");
        factory.createConnection("ann", "wrong");
        ManagedConnection first = opened.get(0);

        assertThat(pool.matchManagedConnections(Set.of(first), null, requests.get(0)))
                .isSameAs(first);
        assertThat(pool.matchManagedConnections(Set.of(first), null, requests.get(1)))
                .isNull();
        assertThatThrownBy(() -> first.getConnection(null, requests.get(1))).hasMessageContaining("another user's");
    }

    @Test
    void recoveryOutlastsAStoppedBrokerAndItsOwnConnection() throws Exception {
        JMSContext context = factory.createContext();
        XAResource resource = opened.get(0).getXAResource();
        Xid xid = NamedXid.random();
        resource.start(xid, XAResource.TMNOFLAGS);
        context.createProducer().send(ORDERS, "a");
        resource.end(xid, XAResource.TMSUCCESS);
        resource.prepare(xid);
        broker.stop();

        ManagedConnection managed = pool.createManagedConnection(null, null);
        XAResource recovery = managed.getXAResource();
        FutureTask<Xid[]> scan = new FutureTask<>(() -> recovery.recover(XAResource.TMSTARTRSCAN));
        new Thread(scan).start();
        managed.destroy();
        broker.start();

        assertThat(scan.get()).hasSize(1);
        recovery.commit(scan.get()[0], false);
        assertThat(nextOrder()).isEqualTo("a#1");
    }
}
