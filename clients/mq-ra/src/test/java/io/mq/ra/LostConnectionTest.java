package io.mq.ra;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.mq.ra.outbound.MqManagedConnectionFactory;
import jakarta.jms.Connection;
import jakarta.resource.ResourceException;
import jakarta.resource.spi.ConnectionRequestInfo;
import jakarta.resource.spi.ManagedConnection;
import java.time.Duration;
import java.util.Set;
import org.junit.jupiter.api.Test;

class LostConnectionTest extends WithAdapter {
    private static final ConnectionRequestInfo REQUEST = new ConnectionRequestInfo() {};

    @Test
    void poolReplacesAConnectionWhoseRecordIsLost() throws Exception {
        MqManagedConnectionFactory pool = new MqManagedConnectionFactory();
        pool.setResourceAdapter(adapter);
        pool.setClientId("shop");
        ManagedConnection lost = pool.createManagedConnection(null, REQUEST);

        broker.loseConnectionRecords();

        await().atMost(Duration.ofSeconds(30))
                .until(() -> pool.matchManagedConnections(Set.of(lost), null, REQUEST) == null);
        assertThatThrownBy(lost::cleanup).isInstanceOf(ResourceException.class);
        ManagedConnection replacement = pool.createManagedConnection(null, REQUEST);
        lost.destroy();
        ((Connection) replacement.getConnection(null, REQUEST)).createSession().createTemporaryQueue();
        replacement.destroy();
        assertThat(broker.claims()).isZero();
    }
}
