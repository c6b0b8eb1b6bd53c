package io.mq.ra;

import io.mq.jms.internal.spi.NamedXid;
import jakarta.jms.Message;
import jakarta.jms.MessageListener;
import jakarta.resource.ResourceException;
import jakarta.resource.spi.endpoint.MessageEndpoint;
import jakarta.resource.spi.endpoint.MessageEndpointFactory;
import java.lang.reflect.Method;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;

/** Hosts a bean. Its transaction commits unless the bean throws. */
final class FakeContainer implements MessageEndpointFactory {
    enum Mode {
        TRANSACTED,
        BEAN_MANAGED,
        /** Returns from {@code beforeDelivery} without a transaction, as Payara does after a failure. */
        FAILS_TO_BEGIN,
        UNDEPLOYING,
        OUT_OF_MEMORY
    }

    final BlockingQueue<String> deliveries = new LinkedBlockingQueue<>();
    final Semaphore releasedEndpoints = new Semaphore(0);

    private final Mode mode;
    private final Bean bean;

    interface Bean {
        void process(String delivery) throws Exception;
    }

    FakeContainer(Mode mode, Bean bean) {
        this.mode = mode;
        this.bean = bean;
    }

    @Override
    public MessageEndpoint createEndpoint(XAResource resource) {
        return new FakeEndpoint(resource);
    }

    @Override
    public MessageEndpoint createEndpoint(XAResource resource, long timeout) {
        return createEndpoint(resource);
    }

    @Override
    public boolean isDeliveryTransacted(Method method) {
        return mode != Mode.BEAN_MANAGED;
    }

    @Override
    public String getActivationName() {
        return "domain1_server_shop_shop.war_com.example.Shop$Bean";
    }

    @Override
    public Class<?> getEndpointClass() {
        return Bean.class;
    }

    private final class FakeEndpoint implements MessageEndpoint, MessageListener {
        private final XAResource resource;
        private Xid xid;
        private boolean isProcessed;

        FakeEndpoint(XAResource resource) {
            this.resource = resource;
        }

        @Override
        public void beforeDelivery(Method method) throws ResourceException {
            if (mode == Mode.OUT_OF_MEMORY) {
                throw new OutOfMemoryError("simulated");
            }
            if (mode == Mode.UNDEPLOYING) {
                throw new IllegalStateException("the container is closed");
            }
            isProcessed = false;
            try {
                if (mode == Mode.TRANSACTED) {
                    xid = NamedXid.random();
                    resource.start(xid, XAResource.TMNOFLAGS);
                }
            } catch (XAException e) {
                throw new ResourceException(e);
            }
        }

        @Override
        public void onMessage(Message message) {
            String delivery = WithAdapter.describe(message);
            deliveries.add(delivery);
            try {
                bean.process(delivery);
                isProcessed = true;
            } catch (Exception e) {
                throw new IllegalStateException(e);
            }
        }

        @Override
        public void afterDelivery() throws ResourceException {
            if (mode != Mode.TRANSACTED) {
                return;
            }
            try {
                resource.end(xid, XAResource.TMSUCCESS);
                if (isProcessed) {
                    resource.commit(xid, true);
                } else {
                    resource.rollback(xid);
                }
            } catch (XAException e) {
                throw new ResourceException(e);
            }
        }

        @Override
        public void release() {
            releasedEndpoints.release();
        }
    }
}
