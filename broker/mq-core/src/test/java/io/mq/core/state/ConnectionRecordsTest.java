package io.mq.core.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mq.core.command.connection.OpenConnectionCommand;
import io.mq.core.command.connection.PutClaimCommand;
import io.mq.core.command.connection.ReleaseClaimCommand;
import io.mq.core.error.BrokerException;
import io.mq.core.message.Claim;
import io.mq.core.message.Claim.Kind;
import io.mq.core.message.Claim.State;
import java.io.IOException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ConnectionRecordsTest {

    private StateFixture fixture;

    @BeforeEach
    void open() throws IOException {
        fixture = StateFixture.create();
        fixture.apply(new OpenConnectionCommand(1, "ann", false));
    }

    @Test
    void formerLeaderCannotExpireAResumedRecord() {
        ReleaseClaimCommand expiry =
                new ReleaseClaimCommand(fixture.state().connections().requireRecord(1, "ann"));
        fixture.apply(new OpenConnectionCommand(1, "ann", true));

        assertThat(fixture.apply(expiry)).isFalse();
        assertThat(fixture.state().connections().findRecord(1)).isPresent();
    }

    @Test
    void nameStaysReservedUntilItsGroupIsDeleted() {
        Claim first = new Claim(2, 1, Kind.SHARED_SUBSCRIPTION, "s", State.HELD, 0);
        PutClaimCommand second = new PutClaimCommand(new Claim(3, 1, Kind.SHARED_SUBSCRIPTION, "s", State.HELD, 0));
        fixture.apply(new PutClaimCommand(first));
        fixture.apply(new ReleaseClaimCommand(first));

        assertThat(fixture.apply(new ReleaseClaimCommand(first)))
                .as("a duplicate release")
                .isFalse();
        assertThatThrownBy(() -> fixture.apply(second)).isInstanceOf(BrokerException.class);
        fixture.apply(new ReleaseClaimCommand(first.with(State.DELETING)));
        assertThat(fixture.apply(second)).isTrue();
    }

    @Test
    void claimThatArrivesAfterTheCloseIsRefused() {
        fixture.apply(new ReleaseClaimCommand(1, State.HELD, Long.MAX_VALUE));

        assertThatThrownBy(
                        () -> fixture.apply(new PutClaimCommand(new Claim(2, 1, Kind.CLIENT_ID, "c", State.HELD, 0))))
                .hasMessageContaining("open a new connection");
    }
}
