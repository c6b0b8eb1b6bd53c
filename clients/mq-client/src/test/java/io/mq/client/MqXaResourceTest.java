package io.mq.client;

import static javax.transaction.xa.XAResource.TMENDRSCAN;
import static javax.transaction.xa.XAResource.TMFAIL;
import static javax.transaction.xa.XAResource.TMJOIN;
import static javax.transaction.xa.XAResource.TMNOFLAGS;
import static javax.transaction.xa.XAResource.TMRESUME;
import static javax.transaction.xa.XAResource.TMSTARTRSCAN;
import static javax.transaction.xa.XAResource.TMSUCCESS;
import static javax.transaction.xa.XAResource.TMSUSPEND;
import static javax.transaction.xa.XAResource.XA_OK;
import static javax.transaction.xa.XAResource.XA_RDONLY;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mq.client.internal.transaction.BranchId;
import java.time.Duration;
import javax.transaction.xa.XAException;
import javax.transaction.xa.Xid;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class MqXaResourceTest extends WithRealBroker {

    private static final Xid ONE = new BranchId(-7, "0aff", "");
    private static final Xid TWO = new BranchId(1, "ab".repeat(64), "cd".repeat(64));

    private MqXaResource xa;

    @BeforeEach
    void createResource() {
        xa = client.xaResource();
    }

    @Test
    void anotherClientRecoversAndDecidesPreparedBranches() throws XAException {
        try (MqClient other = MqClient.forAddress("127.0.0.1", broker.port()).build()) {
            assertThat(xa.isSameRM(other.xaResource())).isFalse();
            prepare(other.xaResource(), ONE);
            prepare(other.xaResource(), TWO);
        }
        assertThat(stored(TOPIC)).isZero();
        assertThat(xa.recover(TMSTARTRSCAN)).containsExactlyInAnyOrder(ONE, TWO);
        assertThat(xa.recover(TMENDRSCAN)).isEmpty();

        xa.commit(ONE, false);
        xa.rollback(TWO);

        assertThat(stored(TOPIC)).isOne();
        assertCode(XAException.XAER_NOTA, () -> xa.commit(TWO, false));
    }

    @Test
    void joinedAndResumedWorkBelongsToItsBranch() throws XAException {
        MqXaResource second = client.xaResource();
        assertThat(xa.isSameRM(second)).isTrue();
        xa.start(ONE, TMNOFLAGS);
        send(second, ONE, TMJOIN);
        xa.end(ONE, TMSUSPEND);
        assertThat(xa.transaction()).isEmpty();
        send(xa, TWO, TMNOFLAGS);
        send(xa, ONE, TMRESUME);

        xa.rollback(TWO);
        xa.commit(ONE, true);

        assertThat(stored(TOPIC)).isEqualTo(2);
    }

    @Test
    void callsOutOfOrderAreRefused() throws XAException {
        assertCode(XAException.XAER_INVAL, () -> xa.start(null, TMNOFLAGS));
        assertCode(XAException.XAER_INVAL, () -> xa.start(ONE, TMFAIL));
        assertCode(XAException.XAER_INVAL, () -> xa.recover(TMJOIN));
        assertCode(XAException.XAER_NOTA, () -> xa.start(ONE, TMJOIN));
        assertCode(XAException.XAER_NOTA, () -> xa.prepare(ONE));
        xa.start(ONE, TMNOFLAGS);
        assertThatThrownBy(xa.transaction().orElseThrow()::commit).isInstanceOf(IllegalStateException.class);
        assertCode(XAException.XAER_PROTO, () -> xa.start(TWO, TMNOFLAGS));
        assertCode(XAException.XAER_PROTO, () -> xa.prepare(ONE));
        xa.end(ONE, TMSUSPEND);
        xa.end(ONE, TMSUCCESS);
        assertCode(XAException.XAER_DUPID, () -> xa.start(ONE, TMNOFLAGS));
        assertCode(XAException.XAER_PROTO, () -> xa.start(ONE, TMRESUME));
        assertCode(XAException.XAER_PROTO, () -> xa.commit(ONE, false));
        assertThat(xa.prepare(ONE)).isEqualTo(XA_RDONLY);
        prepare(xa, TWO);
        assertCode(XAException.XAER_PROTO, () -> xa.commit(TWO, true));
        assertCode(XAException.XAER_PROTO, () -> xa.forget(TWO));
    }

    @Test
    void everyKindOfRollbackRedeliversInOrder() throws XAException {
        publish("k:a", "k:b");
        QueueReceiver receiver = client.receiver(receiving().build());
        receive(receiver);
        xa.end(ONE, TMFAIL);
        assertCode(XAException.XA_RBROLLBACK, () -> xa.prepare(ONE));
        receive(receiver);
        xa.rollback(ONE);
        assertCode(XAException.XA_RBROLLBACK, () -> xa.end(ONE, TMSUCCESS));
        receive(receiver);
        xa.end(ONE, TMSUCCESS);
        xa.prepare(ONE);
        assertThat(explain(0).state()).isEqualTo(DeliveryState.PREPARED);
        xa.rollback(ONE);

        assertThat(remaining(receiver)).containsExactly("k:a#4", "k:b#1");
    }

    @Test
    void forcedOutcomesAreReportedUntilTheyAreForgotten() throws XAException {
        prepare(xa, ONE);
        prepare(xa, TWO);
        TransactionAdmin operator = admin.transactions();
        assertThat(operator.forceCommit("-7:0aff:").join()).isEqualTo(TransactionInfo.State.HEURISTIC_COMMIT);
        operator.forceRollback(TWO.toString()).join();

        assertCode(XAException.XA_HEURCOM, () -> xa.rollback(ONE));
        assertCode(XAException.XA_HEURRB, () -> xa.commit(TWO, false));

        xa.forget(ONE);
        assertThat(operator.list("").join().items())
                .extracting(TransactionInfo::xid)
                .containsExactly(TWO.toString());
        operator.forget(TWO.toString()).join();
        assertThat(xa.recover(TMSTARTRSCAN)).isEmpty();
    }

    @Test
    @Tag("slow")
    void outageLeavesNothingInDoubt() throws Exception {
        prepare(xa, ONE);
        try (Relay relay = new Relay(broker.port());
                MqClient other =
                        relay.builder().deadline(Duration.ofMillis(250)).build()) {
            MqXaResource cutOff = other.xaResource();
            eventually(() -> assertThatCode(() -> cutOff.recover(TMSTARTRSCAN)).doesNotThrowAnyException());
            relay.dropResponses();
            assertCode(XAException.XA_RETRY, () -> cutOff.commit(ONE, false));
            assertCode(XAException.XAER_RMFAIL, () -> prepare(cutOff, TWO));
            assertCode(XAException.XAER_RMFAIL, () -> cutOff.recover(TMSTARTRSCAN));
            relay.cut();
            relay.resume();

            // The first attempt has committed, and the transaction manager may repeat it through another client.
            xa.commit(ONE, false);
            eventually(() -> assertThat(xa.recover(TMSTARTRSCAN)).isEmpty());
            assertThat(stored(TOPIC)).isOne();
        }
    }

    private void receive(QueueReceiver receiver) throws XAException {
        xa.start(ONE, TMNOFLAGS);
        xa.transaction().orElseThrow().ack(next(receiver));
    }

    private static void send(MqXaResource resource, Xid xid, int flags) throws XAException {
        resource.start(xid, flags);
        resource.transaction().orElseThrow().send(TOPIC, Message.of("a"));
        resource.end(xid, TMSUCCESS);
    }

    private static void prepare(MqXaResource resource, Xid xid) throws XAException {
        send(resource, xid, TMNOFLAGS);
        assertThat(resource.prepare(xid)).isEqualTo(XA_OK);
    }

    private static void assertCode(int code, ThrowingCallable call) {
        assertThatThrownBy(call)
                .isInstanceOfSatisfying(
                        XAException.class,
                        failure -> assertThat(failure.errorCode)
                                .as(failure.getMessage())
                                .isEqualTo(code));
    }
}
