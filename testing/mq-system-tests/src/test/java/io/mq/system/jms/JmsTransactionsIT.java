package io.mq.system.jms;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mq.jms.internal.spi.NamedXid;
import io.mq.jms.internal.spi.ProviderConsumer;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.ResourceAllocationException;
import jakarta.jms.Session;
import jakarta.jms.Topic;
import jakarta.jms.TransactionInProgressException;
import jakarta.jms.TransactionRolledBackException;
import jakarta.jms.XAConnection;
import jakarta.jms.XASession;
import java.util.List;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;
import org.junit.jupiter.api.Test;

/** Local and XA transactions. */
class JmsTransactionsIT extends WithJms {

    private final Xid xid = NamedXid.random();

    @Test
    void sendsAndAcknowledgementsCommitOrRollBackTogether() throws Exception {
        MessageConsumer results = session.createConsumer(topic);
        send(session, queue, "a", "b");
        Session transacted = connection.createSession(Session.SESSION_TRANSACTED);
        MessageConsumer consumer = transacted.createConsumer(queue);

        send(transacted, topic, "from " + next(consumer));
        transacted.rollback();
        send(transacted, topic, "from " + next(consumer));
        assertReceivesOnly(results);
        transacted.commit();
        send(transacted, topic, "from " + next(consumer));
        transacted.close();

        assertReceivesOnly(results, "from a#2");
        assertQueueHolds("b#2");
    }

    @Test
    void oneTransactionReceivesSeveralMessagesOfAGroup() throws Exception {
        Session transacted = connection.createSession(Session.SESSION_TRANSACTED);
        MessageConsumer consumer = transacted.createConsumer(queue);
        for (String text : List.of("a", "b")) {
            Message message = session.createTextMessage(text);
            message.setStringProperty("JMSXGroupID", "g");
            session.createProducer(queue).send(message);
            assertThat(next(consumer)).isEqualTo(text);
        }
        transacted.rollback();

        assertReceivesOnly(consumer, "a#2", "b#2");
    }

    @Test
    void aFullTransactionRefusesTheSendAndCanStillCommit() throws Exception {
        Session transacted = connect("transactionBytesMax=10000").createSession(Session.SESSION_TRANSACTED);
        String large = "x".repeat(3000);
        send(transacted, queue, large);

        assertThatThrownBy(() -> send(transacted, queue, large)).isInstanceOf(ResourceAllocationException.class);
        transacted.commit();
        assertQueueHolds(large);
    }

    @Test
    void aRefusedCommitRollsBackAndLeavesTheSessionUsable() throws Exception {
        Session transacted = connection.createSession(Session.SESSION_TRANSACTED);
        Topic gone = session.createTopic(name + "-gone");
        send(transacted, queue, "a");
        send(transacted, gone, "a");
        client().admin().deleteTopic(name + "-gone").join();

        assertThatThrownBy(transacted::commit).isInstanceOf(TransactionRolledBackException.class);
        send(transacted, queue, "b");
        transacted.commit();
        assertQueueHolds("b");
    }

    @Test
    void aPreparedBranchIsRecoveredAndCommittedByAnotherClient() throws Exception {
        send(session, queue, "in");
        try (XAConnection first = connect("idleTimeoutMillis=0")) {
            XASession xa = first.createXASession();
            xa.getXAResource().start(xid, XAResource.TMNOFLAGS);
            send(xa, queue, "from " + next(xa.createConsumer(queue)));
            xa.getXAResource().end(xid, XAResource.TMSUCCESS);
            assertThat(xa.getXAResource().prepare(xid)).isEqualTo(XAResource.XA_OK);
        }
        assertQueueHolds();

        XAResource recovery = connect("").createXASession().getXAResource();
        assertThat(recovery.recover(XAResource.TMSTARTRSCAN))
                .extracting(Xid::getGlobalTransactionId)
                .contains(xid.getGlobalTransactionId());
        recovery.commit(xid, false);
        assertQueueHolds("from in");
    }

    @Test
    void aBranchCompletesAfterItsConnectionHasClosed() throws Exception {
        XAResource resource;
        try (XAConnection brief = connect("idleTimeoutMillis=0&clientId=" + name)) {
            XASession xa = brief.createXASession();
            MessageConsumer consumer = xa.createConsumer(topic);
            send(xa, topic, "outside");
            resource = xa.getXAResource();
            resource.start(xid, XAResource.TMNOFLAGS);
            send(xa, queue, "from " + next(consumer));
        }
        connect("clientId=" + name);
        resource.end(xid, XAResource.TMSUCCESS);
        resource.prepare(xid);
        resource.commit(xid, false);

        assertQueueHolds("from outside");
    }

    @Test
    void twoConnectionsJoinOneBranch() throws Exception {
        send(session, queue, "in");
        XASession inbound = connect("prefetch=0").createXASession();
        XASession outbound = connect("").createXASession();
        assertThat(inbound.getXAResource().isSameRM(outbound.getXAResource())).isTrue();
        var pending = ((ProviderConsumer) inbound.createConsumer(queue)).take(PATIENCE_MILLIS);

        inbound.getXAResource().start(xid, XAResource.TMNOFLAGS);
        pending.consume();
        outbound.getXAResource().start(xid, XAResource.TMJOIN);
        send(outbound, queue, "out");
        assertThatThrownBy(outbound::commit).isInstanceOf(TransactionInProgressException.class);
        outbound.getXAResource().end(xid, XAResource.TMSUCCESS);
        inbound.getXAResource().end(xid, XAResource.TMSUCCESS);
        inbound.getXAResource().rollback(xid);

        assertQueueHolds("in#2");
    }
}
