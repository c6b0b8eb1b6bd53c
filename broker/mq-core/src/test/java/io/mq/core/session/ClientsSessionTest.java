package io.mq.core.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.mq.core.broker.client.ClientCall;
import io.mq.core.broker.client.ClientInfo;
import io.mq.core.broker.client.FlowDescription;
import io.mq.core.error.Reason;
import io.mq.core.session.auth.Credentials;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

class ClientsSessionTest extends SessionFixture {

    private final AtomicBoolean isClosed = new AtomicBoolean();

    private ClientInfo connect() {
        return sessions.clients()
                .add("192.0.2.7:4000", () -> isClosed.set(true))
                .called("shop", () -> "billing/2.1 grpc");
    }

    @Test
    void listNeedsTheClusterAndOmitsHiddenTopicsAndGroups() {
        ClientCall call = sessions.clients().call(connect(), "shop");
        call.published("news", 1, 1);
        call.published("payroll", 1, 1);
        call.subscribes("news", "hidden");
        Session ann = user("ann");
        assertRefused(Reason.PERMISSION_DENIED, () -> ann.clients().list().join());

        allow("ann", "describe cluster");
        allow("ann", "describe topic:news");

        assertThat(ann.clients().list().join().clients().get(0).flows())
                .extracting(FlowDescription::topic)
                .containsExactly("news");
    }

    @Test
    void closingNeedsAlterAndIsAudited() {
        String id = connect().id();
        Session ann = user("ann");
        allow("ann", "describe cluster");
        assertRefused(
                Reason.PERMISSION_DENIED, () -> ann.clients().disconnect(id).join());
        assertThat(isClosed).isFalse();

        admin.clients().disconnect(id).join();

        assertThat(isClosed).isTrue();
        assertThat(auditEvents)
                .extracting(Audit.Event::object)
                .contains("connection " + id + " from shop@192.0.2.7:4000");
        assertRefused(
                Reason.CLIENT_NOT_FOUND, () -> admin.clients().disconnect(id).join());
    }

    @Test
    void signedInUserCannotSpeakForAnotherClient() {
        assertThat(sessions.mayForward(new Credentials(Optional.of("Bearer mq_admin"), List.of(), "192.0.2.1"), admin))
                .isFalse();
    }

    @Test
    void generatedConsumerIdNamesUserProgramAndHost() {
        Session session = admin.of(connect());

        assertThat(session.reader().newConsumerId())
                .matches("admin-billing-192.0.2.7-[0-9a-f]{12}")
                .isNotEqualTo(session.reader().newConsumerId());
    }
}
