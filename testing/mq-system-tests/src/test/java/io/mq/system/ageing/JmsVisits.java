package io.mq.system.ageing;

import static org.assertj.core.api.Assertions.assertThat;

import io.mq.jms.internal.spi.NamedXid;
import jakarta.jms.TemporaryQueue;
import jakarta.jms.XAJMSContext;
import java.util.function.Function;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;

/** Short-lived users of Jakarta Messaging. */
final class JmsVisits {

    private JmsVisits() {}

    /** Leaves a client id, a subscription, and a temporary queue with a message in an open transaction. */
    static void useTemporaryDestinations(Visit visit) throws Exception {
        visit.withJms(context -> {
            context.setClientID(visit.name());
            context.createConsumer(context.createTopic(Visit.TOPIC), "recipient = '%s'".formatted(visit.name()));
            TemporaryQueue replies = context.createTemporaryQueue();
            context.createProducer().send(replies, "reply");
            context.commit();
            assertThat(context.createConsumer(replies).receiveBody(String.class, AgeingNode.TIMEOUT.toMillis()))
                    .isEqualTo("reply");
        });
    }

    /** Leaves a prepared XA transaction, which the next connection decides. */
    static void prepareAndRecover(Visit visit) throws Exception {
        Xid xid = new NamedXid(visit.name());
        Function<String, XAJMSContext> open =
                address -> visit.node().jms(address).createXAContext();
        visit.connect(open, context -> {
            XAResource resource = context.getXAResource();
            resource.start(xid, XAResource.TMNOFLAGS);
            context.createProducer().send(context.createTopic(Visit.TOPIC), "transfer");
            resource.end(xid, XAResource.TMSUCCESS);
            assertThat(resource.prepare(xid)).isEqualTo(XAResource.XA_OK);
        });
        visit.connect(open, context -> {
            XAResource resource = context.getXAResource();
            assertThat(resource.recover(XAResource.TMSTARTRSCAN)).hasSize(1);
            if (visit.random().nextBoolean()) {
                resource.commit(xid, false);
            } else {
                resource.rollback(xid);
            }
        });
    }
}
