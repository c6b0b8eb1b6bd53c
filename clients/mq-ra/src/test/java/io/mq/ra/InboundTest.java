package io.mq.ra;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.mq.jms.MqQueue;
import io.mq.jms.MqTopic;
import io.mq.ra.FakeContainer.Mode;
import io.mq.ra.inbound.MqActivationSpec;
import jakarta.jms.InvalidSelectorException;
import jakarta.jms.Topic;
import jakarta.resource.ResourceException;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class InboundTest extends WithAdapter {
    private static final Topic NEWS = new MqTopic("news");

    private final MqActivationSpec spec = new MqActivationSpec();

    InboundTest() {
        spec.setResourceAdapter(adapter);
        spec.setDestination("orders");
        spec.setMaxSession(3);
    }

    private FakeContainer deploy(Mode mode, FakeContainer.Bean bean) throws ResourceException {
        FakeContainer container = new FakeContainer(mode, bean);
        adapter.endpointActivation(container, spec);
        return container;
    }

    private FakeContainer deploy() throws ResourceException {
        return deploy(Mode.TRANSACTED, delivery -> {});
    }

    private void assertNoOrderIsLeft() {
        adapter.stop();
        send(ORDERS, "last");
        assertThat(nextOrder()).isEqualTo("last#1");
    }

    @ParameterizedTest
    @EnumSource(names = {"TRANSACTED", "BEAN_MANAGED"})
    void disconnectedBeanResumes(Mode mode) throws Exception {
        spec.setMaxSession(1);
        FakeContainer container = deploy(mode, delivery -> {});

        broker.disconnectClients();

        container.releasedEndpoints.acquire();
        send(ORDERS, "a");
        assertThat(container.deliveries.take()).isEqualTo("a#1");
    }

    @ParameterizedTest
    @EnumSource(names = {"TRANSACTED", "BEAN_MANAGED"})
    void failedMessageIsRedeliveredAndThenAcknowledged(Mode mode) throws Exception {
        FakeContainer container = deploy(mode, delivery -> {
            if (delivery.endsWith("#1")) {
                throw new IOException();
            }
        });

        send(ORDERS, "a");

        assertThat(container.deliveries.take()).isEqualTo("a#1");
        assertThat(container.deliveries.take()).isEqualTo("a#2");
        assertNoOrderIsLeft();
    }

    @ParameterizedTest
    @EnumSource(names = {"TRANSACTED", "BEAN_MANAGED"})
    void beansExceptionIsTheDeadLettersReason(Mode mode) throws Exception {
        deploy(mode, delivery -> {
            throw new Exception("unpaid", new IOException("refused"));
        });

        send(ORDERS, "a");

        assertThat(outside.createConsumer(new MqQueue("orders.dlq")).receive().getStringProperty("mq.dead.reason"))
                .endsWith("unpaid; caused by: java.io.IOException: refused");
    }

    @ParameterizedTest
    @EnumSource(names = {"FAILS_TO_BEGIN", "UNDEPLOYING"})
    void messageThatTheContainerDoesNotAcceptIsNeitherLostNorCounted(Mode mode) throws Exception {
        FakeContainer container = deploy(mode, delivery -> {});
        send(ORDERS, "a");

        container.releasedEndpoints.acquire();
        adapter.stop();

        assertThat(container.deliveries).isEmpty();
        assertThat(nextOrder()).isEqualTo("a#1");
    }

    @Test
    void sessionRestartsAfterAnError() throws Exception {
        spec.setMaxSession(1);
        FakeContainer container = deploy(Mode.OUT_OF_MEMORY, delivery -> {});
        send(ORDERS, "a");

        assertThat(container.releasedEndpoints.tryAcquire(2, 30, TimeUnit.SECONDS))
                .isTrue();
    }

    @Test
    void sessionsShareABacklog() throws Exception {
        send(ORDERS, "a", "b", "c");
        CyclicBarrier together = new CyclicBarrier(4);

        deploy(Mode.TRANSACTED, delivery -> together.await());

        together.await();
        assertNoOrderIsLeft();
    }

    @Test
    void undeploymentLetsARunningDeliveryCommit() throws Exception {
        CountDownLatch finish = new CountDownLatch(1);
        FakeContainer container = deploy(Mode.TRANSACTED, delivery -> finish.await());
        send(ORDERS, "a");
        container.deliveries.take();

        Thread undeployment = new Thread(() -> adapter.endpointDeactivation(container, spec));
        undeployment.start();
        await().forever().until(() -> undeployment.getState() == Thread.State.TIMED_WAITING);
        finish.countDown();
        undeployment.join();

        assertThat(Thread.getAllStackTraces().keySet())
                .noneMatch(thread -> thread.getName().startsWith("mq-ra-"));
        assertNoOrderIsLeft();
    }

    @Test
    void eachDeploymentReceivesATopicsMessageOnce() throws Exception {
        spec.setDestination("news");
        spec.setDestinationType("jakarta.jms.Topic");
        List<FakeContainer> containers = List.of(deploy(), deploy());

        for (String text : List.of("a", "b")) {
            send(NEWS, text);
            for (FakeContainer container : containers) {
                assertThat(container.deliveries.take()).isEqualTo(text + "#1");
            }
        }
    }

    @Test
    void durableSubscriptionCollectsMessagesBetweenDeployments() throws Exception {
        spec.setDestination("news");
        spec.setDestinationType("jakarta.jms.Topic");
        spec.setSubscriptionDurability("Durable");
        spec.setClientId("shop");
        adapter.endpointDeactivation(deploy(), spec);

        send(NEWS, "a");

        assertThat(deploy().deliveries.take()).isEqualTo("a#1");
    }

    @Test
    void refusedDeploymentKeepsTheDurableSubscriptionAndItsBacklog() throws Exception {
        spec.setDestination("news");
        spec.setDestinationType("jakarta.jms.Topic");
        spec.setSubscriptionDurability("Durable");
        adapter.endpointDeactivation(deploy(), spec);
        send(NEWS, "a");
        broker.createCompacted("prices");

        spec.setDestination("prices");
        assertThatThrownBy(this::deploy).hasMessageContaining("compacted");

        spec.setDestination("news");
        assertThat(deploy().deliveries.take()).isEqualTo("a#1");
    }

    @Test
    @Tag("slow")
    void beanOutlastsABrokerThatIsDownAtDeploymentAndLater() throws Exception {
        broker.stop();
        FakeContainer container = deploy();
        broker.start();
        send(ORDERS, "a");
        assertThat(container.deliveries.take()).isEqualTo("a#1");

        broker.stop();
        broker.start();
        send(ORDERS, "b");

        await().forever().until(() -> container.deliveries.contains("b#1"));
    }

    @Test
    void wrongPropertiesFailTheDeployment() {
        spec.setMessageSelector("a = = 1");
        assertThatThrownBy(this::deploy).hasCauseInstanceOf(InvalidSelectorException.class);
        spec.setDestination("orders.*");
        assertThatThrownBy(this::deploy).hasMessageContaining("wildcards");
        spec.setDestination(null);
        assertThatThrownBy(this::deploy).hasMessageContaining("has no destination");
        spec.setDestinationLookup("jms/missing");
        assertThatThrownBy(this::deploy).hasMessageContaining("'jms/missing', which JNDI cannot find");
        spec.setMaxSession(0);
        assertThatThrownBy(this::deploy).hasMessage("maxSession is 0, expected 1 to 1000");
        spec.setMaxSessions(1001);
        assertThatThrownBy(this::deploy).hasMessageContaining("maxSession is 1001");
        spec.setAcknowledgeMode("Client-acknowledge");
        assertThatThrownBy(this::deploy).hasMessageContaining("expected Auto-acknowledge");
        assertThatThrownBy(() -> spec.setUrl("localhost:1?colour=red")).hasMessageContaining("no option 'colour'");
    }
}
