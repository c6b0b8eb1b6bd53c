package io.mq.core.broker.client;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.Test;

class ClientListingTest {

    @Test
    void connectionIsNotCalledClosedWhileANodeIsSilent() {
        assertThatThrownBy(() -> new ClientListing(List.of(), List.of("n3")).require("1"))
                .hasMessageContainingAll("may still be open", "n3");
    }
}
