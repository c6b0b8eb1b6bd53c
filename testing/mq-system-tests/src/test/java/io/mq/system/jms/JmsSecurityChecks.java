package io.mq.system.jms;

import static io.mq.system.jms.WithJms.assertReceivesOnly;
import static io.mq.system.jms.WithJms.send;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mq.jms.MqConnectionFactory;
import io.mq.jms.MqQueue;
import jakarta.jms.Connection;
import jakarta.jms.Destination;
import jakarta.jms.JMSException;
import jakarta.jms.JMSSecurityException;
import jakarta.jms.JMSSecurityRuntimeException;
import jakarta.jms.MessageConsumer;
import jakarta.jms.ResourceAllocationException;
import jakarta.jms.Session;
import jakarta.jms.Topic;
import java.nio.file.Path;
import java.util.List;

/** Checks TLS, sign-in, rules and quotas for JMS, on a secured node that another test has started. */
public final class JmsSecurityChecks {
    /** Makes a REST request as the administrator. */
    public interface Administrator {
        void change(String method, String path, String json) throws Exception;
    }

    private JmsSecurityChecks() {}

    /** The certificate file also holds its key, and belongs to a user who may not publish. */
    public static void assertEnforced(String address, Path authorities, Path certificate, Administrator administrator)
            throws Exception {
        administrator.change("POST", "access/users", "{'name':'till','password':'right'}");
        administrator.change("PUT", "access/quotas", "{'user':'till','topics':3}");
        allow(administrator, "'create','publish','consume'", "topic:till.*", "topic:tmp.*");
        allow(administrator, "'consume'", "group:till.*", "group:tmp.*");
        allow(administrator, "'consume','delete'", "group:jms.*");
        MqConnectionFactory factory = new MqConnectionFactory(address + "?idleTimeoutMillis=0");
        factory.setCaFile(authorities.toString());

        try (Connection connection = factory.createConnection("till", "right")) {
            assertThatThrownBy(factory::createConnection).isInstanceOf(JMSSecurityException.class);
            assertThatThrownBy(() -> factory.createContext("till", "wrong"))
                    .isInstanceOf(JMSSecurityRuntimeException.class);
            connection.start();
            assertRulesAndQuota(connection.createSession());
        }

        factory.setCertificateFile(certificate.toString());
        factory.setKeyFile(certificate.toString());
        try (Connection connection = factory.createConnection()) {
            assertThatThrownBy(() -> send(connection.createSession(), new MqQueue("till.sales"), "a"))
                    .hasMessageContaining("PERMISSION_DENIED");
        }
    }

    private static void assertRulesAndQuota(Session session) throws JMSException {
        Topic prices = session.createTopic("till.prices");
        for (Destination allowed : List.of(session.createQueue("till.sales"), prices, session.createTemporaryQueue())) {
            MessageConsumer consumer = session.createConsumer(allowed);
            send(session, allowed, "a");
            assertReceivesOnly(consumer, "a");
        }
        session.createSharedDurableConsumer(prices, "s").close();
        session.unsubscribe("s");

        assertThatThrownBy(() -> send(session, new MqQueue("other"), "a")).isInstanceOf(JMSSecurityException.class);
        assertThatThrownBy(() -> send(session, new MqQueue("till.fourth"), "a"))
                .isInstanceOf(ResourceAllocationException.class);
    }

    private static void allow(Administrator administrator, String operations, String... resources) throws Exception {
        for (String resource : resources) {
            administrator.change(
                    "POST",
                    "access/rules",
                    "{'user':'till','operations':[%s],'resource':'%s'}".formatted(operations, resource));
        }
    }
}
