package io.mq.jms;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import jakarta.jms.XAConnectionFactory;
import java.io.StringReader;
import java.util.Collections;
import java.util.Map;
import java.util.Properties;
import javax.naming.ConfigurationException;
import javax.naming.Context;
import javax.naming.InitialContext;
import javax.naming.NameClassPair;
import javax.naming.NameNotFoundException;
import javax.naming.OperationNotSupportedException;
import javax.naming.Reference;
import org.junit.jupiter.api.Test;

@SuppressWarnings("BanJNDI") // The context under test is local.
class JndiTest {

    private static Context context(String... lines) throws Exception {
        Properties properties = new Properties();
        properties.load(new StringReader(String.join("\n", lines)));
        properties.setProperty(Context.INITIAL_CONTEXT_FACTORY, MqInitialContextFactory.class.getName());
        return new InitialContext(properties);
    }

    @Test
    void artemisUrlIsTranslated() throws Exception {
        Context context = context(
                "connectionFactory.xa=(tcp://localhost:1,tcp://localhost:2)?type=XA_CF&clientID=a;sslEnabled=true");

        MqXAConnectionFactory factory = (MqXAConnectionFactory) context.lookup("xa");

        assertThat(factory.getUrl()).isEqualTo("localhost:1,localhost:2");
        assertThat(factory.getOptions()).isEqualTo(Map.of("clientId", "a", "tls", "true"));
    }

    @Test
    void providerUrlDefinesTheUsualFactories() throws Exception {
        Context context = context("java.naming.provider.url=localhost:1", "java.naming.security.principal=ann");

        assertThat(((MqConnectionFactory) context.lookup("ConnectionFactory")).getUser())
                .isEqualTo("ann");
        assertThat(context.lookup("XAConnectionFactory")).isInstanceOf(XAConnectionFactory.class);
    }

    @Test
    void destinationsAreFoundByPathOrDynamically() throws Exception {
        Context context = context("queue.jms/in=orders", "topic.jms/out=prices");

        assertThat(context.lookup("jms/in")).isEqualTo(new MqQueue("orders"));
        assertThat(((Context) context.lookup("jms")).lookup("out")).isEqualTo(new MqTopic("prices"));
        assertThat(context.lookup("dynamicQueues/a/b")).isEqualTo(new MqQueue("a/b"));
        assertThat(Collections.list(context.list("jms")))
                .extracting(NameClassPair::getName)
                .containsExactly("in", "out");
        assertThatThrownBy(() -> context.lookup("in"))
                .isInstanceOf(NameNotFoundException.class)
                .hasMessageContaining("jms/in");
        assertThatThrownBy(() -> context.unbind("jms/in")).isInstanceOf(OperationNotSupportedException.class);
    }

    @Test
    void unsupportedConfigurationIsRefused() throws Exception {
        assertThatThrownBy(() -> context("connectionFactory.a=localhost:1?useNio=true"))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContaining("useNio");
        assertThatThrownBy(() -> context("connectionFactory.a=vm://0"))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContaining("connectionFactory.a");
        assertThatThrownBy(() -> context("queue.a=x", "topic.b=x"))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContaining("rename");
    }

    @Test
    void referencesRecreateTheirObjects() throws Exception {
        MqObjectFactory objects = new MqObjectFactory();
        MqConnectionFactory factory = new MqXAConnectionFactory("localhost:1?prefetch=3");

        assertThat(objects.getObjectInstance(new MqTopic("a").getReference(), null, null, null))
                .isEqualTo(new MqTopic("a"));
        assertThat(objects.getObjectInstance(MqObjectFactory.referenceTo(factory), null, null, null))
                .hasSameClassAs(factory)
                .usingRecursiveComparison()
                .isEqualTo(factory);
        assertThat(objects.getObjectInstance(new Reference("java.lang.String"), null, null, null))
                .isNull();
    }
}
