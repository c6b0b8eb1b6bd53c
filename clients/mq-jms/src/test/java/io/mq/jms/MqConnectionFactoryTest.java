package io.mq.jms;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mq.jms.internal.client.Option;
import jakarta.jms.Connection;
import jakarta.jms.IllegalStateException;
import jakarta.jms.JMSException;
import jakarta.jms.MessageProducer;
import jakarta.jms.QueueConnection;
import jakarta.jms.QueueSession;
import jakarta.jms.Session;
import jakarta.jms.TopicConnection;
import jakarta.jms.TopicPublisher;
import jakarta.jms.TopicSession;
import java.beans.Introspector;
import java.beans.PropertyDescriptor;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.lang.reflect.Array;
import java.lang.reflect.Method;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The rules that need no broker. The factory points to a socket that never answers. */
class MqConnectionFactoryTest {
    private ServerSocket silent;
    private MqConnectionFactory factory;

    @BeforeEach
    void open() throws IOException {
        silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
        factory = new MqConnectionFactory(
                "127.0.0.1:" + silent.getLocalPort() + "?lazyConnect=true&requestTimeoutMillis=50&idleTimeoutMillis=0");
    }

    @AfterEach
    void close() throws IOException {
        silent.close();
    }

    @Test
    void optionsComeFromTheUrlAndSurviveSerialization() throws Exception {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        new ObjectOutputStream(bytes)
                .writeObject(new MqXAConnectionFactory("a:1, b:2?clientID=x&password=s+%26=&prefetch=0"));
        var copy = (MqXAConnectionFactory)
                new ObjectInputStream(new ByteArrayInputStream(bytes.toByteArray())).readObject();

        assertThat(copy.getOptions()).isEqualTo(Map.of("clientId", "x", "password", "s+&=", "prefetch", "0"));
        assertThat(copy).hasToString("MqXAConnectionFactory[a:1,b:2]");
    }

    @Test
    void unknownOptionsAndInvalidValuesAreRefused() {
        assertThatThrownBy(() -> factory.setUrl("a:1?ha=true")).hasMessageContainingAll("'ha'", "prefetch");
        assertThatThrownBy(() -> factory.setUrl("a:1?tls=yes")).hasMessageContaining("true or false");
        assertThatThrownBy(() -> factory.setUrl("tcp://a:1")).hasMessageContaining("without a scheme");
        assertThatThrownBy(() -> factory.setPrefetch(-1)).hasMessageContaining("from 0");
    }

    @Test
    void passwordInTheUrlReachesNeitherAnErrorNorTheUserName() {
        assertThat(new MqConnectionFactory("a:1?user=ann;password=zz").getUser())
                .isEqualTo("ann");
        assertThatThrownBy(() -> factory.setUrl("a:1?tls=yes;password=zz")).hasMessageNotContaining("zz");
        assertThatThrownBy(() -> factory.setUrl("a:1&password=zz")).hasMessageNotContaining("zz");
        assertThatThrownBy(() -> factory.setUrl("a:1?password=%zz")).hasMessageNotContaining("zz");
    }

    @Test
    void everyOptionIsABeanProperty() throws Exception {
        assertThat(Introspector.getBeanInfo(MqConnectionFactory.class).getPropertyDescriptors())
                .filteredOn(property -> property.getReadMethod() != null && property.getWriteMethod() != null)
                .extracting(PropertyDescriptor::getName)
                .containsAll(
                        Arrays.stream(Option.values()).map(Option::toString).toList());
    }

    @Test
    void anOutageIsReportedAndFailsNewConnections() throws Exception {
        try (Connection connection = factory.createConnection()) {
            CompletableFuture<JMSException> reported = new CompletableFuture<>();
            connection.setExceptionListener(reported::complete);
            assertThat(reported.get(1, TimeUnit.MINUTES).getErrorCode()).isEqualTo("UNAVAILABLE");

            factory.setLazyConnect(false);
            assertThatThrownBy(factory::createConnection)
                    .hasMessageContaining("cannot connect to mq at " + factory.getUrl());
        }
    }

    @Test
    void closedObjectsRefuseEveryMethodButClose() throws Exception {
        Connection connection = factory.createConnection();
        Session session = connection.createSession();
        MessageProducer producer = session.createProducer(null);
        connection.close();

        assertRefuses(Connection.class, connection, "(?!close).*");
        assertRefuses(QueueSession.class, session, "(?!close|run).*");
        assertRefuses(TopicSession.class, session, "(?!close|run).*");
        assertRefuses(TopicPublisher.class, producer, "(?!close).*");
        producer.close();
        session.close();
        connection.close();
    }

    @Test
    void sessionsRefuseTheMethodsOfOtherDomainsAndModes() throws Exception {
        try (QueueConnection queues = factory.createQueueConnection();
                TopicConnection topics = factory.createTopicConnection()) {
            assertRefuses(Connection.class, queues, ".*(Durable|Shared).*");
            assertRefuses(
                    Session.class,
                    queues.createQueueSession(true, 0),
                    ".*(Topic|Durable|Shared).*|unsubscribe|recover");
            assertRefuses(Session.class, topics.createTopicSession(false, 1), ".*(Queue|Browser)|commit|rollback");
            assertThatThrownBy(() -> queues.createSession(101)).hasMessageContaining("mode is 101");
        }
    }

    private static void assertRefuses(Class<?> type, Object target, String namePattern) {
        for (Method method : type.getMethods()) {
            if (method.getName().matches(namePattern)) {
                Object[] zeros = Arrays.stream(method.getParameterTypes())
                        .map(parameter -> Array.get(Array.newInstance(parameter, 1), 0))
                        .toArray();
                assertThatThrownBy(() -> method.invoke(target, zeros), "%s", method)
                        .hasCauseInstanceOf(IllegalStateException.class);
            }
        }
    }
}
