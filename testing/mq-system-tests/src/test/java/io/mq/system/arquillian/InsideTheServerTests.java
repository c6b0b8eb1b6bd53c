package io.mq.system.arquillian;

import static org.assertj.core.api.Assertions.assertThat;

import io.mq.batch.Record;
import io.mq.core.broker.Broker;
import io.mq.core.broker.fetch.Fetched;
import io.mq.core.broker.publish.PublishRequest;
import io.mq.core.broker.publish.Published;
import io.mq.core.config.Configuration;
import io.mq.core.config.NodeSettings;
import io.mq.core.config.RetentionSettings;
import io.mq.core.message.topic.TopicConfig;
import io.mq.ejb.startup.BrokerBean;
import jakarta.ejb.EJB;
import jakarta.inject.Inject;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/**
 * Tests that run inside the server's web application, where the broker can be injected. They share the server of
 * {@link SmokeIT}, to save a start.
 */
abstract class InsideTheServerTests {

    @EJB(lookup = "java:app/mq-ejb/BrokerBean")
    private BrokerBean bean;

    @Inject
    private Broker broker;

    @Inject
    private Configuration configuration;

    @Test
    void brokerIsInjectedWithoutAProxy() {
        assertThat(broker.getClass()).isEqualTo(Broker.class);
        assertThat(bean.broker()).isSameAs(broker);
    }

    @Test
    void anApplicationPublishesAndReadsWithoutASocket() throws Exception {
        broker.topics().create("inside", 1, TopicConfig.DEFAULTS).get(90, TimeUnit.SECONDS);
        Record message =
                new Record(Optional.empty(), ByteBuffer.wrap("hello".getBytes(StandardCharsets.UTF_8)), List.of());

        Published published = broker.publisher()
                .publish(new PublishRequest("inside", OptionalInt.empty(), message, false, Optional.empty()))
                .get(90, TimeUnit.SECONDS);

        Fetched fetched = broker.reader()
                .fetch("inside", 0, published.offset(), 10, 1 << 20, Duration.ZERO)
                .get(90, TimeUnit.SECONDS);
        assertThat(fetched.messages()).hasSize(1);
        assertThat(fetched.messages().get(0).record()).isEqualTo(message);
    }

    @Test
    void injectedConfigurationMatchesStartupOptions() {
        assertThat(configuration.isGiven(NodeSettings.DATA_DIR)).isTrue();
        assertThat(configuration.isGiven(RetentionSettings.RETENTION)).isFalse();
    }

    @Test
    void theBrokerIsHealthy() {
        assertThat(broker.status().health().isReady()).isTrue();
        assertThat(broker.status().health().problems()).isEmpty();
    }
}
