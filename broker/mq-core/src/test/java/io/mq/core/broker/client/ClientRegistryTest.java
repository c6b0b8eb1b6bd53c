package io.mq.core.broker.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.mq.core.delivery.MemberDescription;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class ClientRegistryTest {

    private static final int FLOWS_MAX = 500;

    private long nanos;
    private final ClientRegistry entry = registry("n1");
    private final ClientRegistry leader = registry("n2");
    private final ClientSocket socket = entry.add("192.0.2.1:4000", () -> {});

    private ClientRegistry registry(String nodeId) {
        return new ClientRegistry(
                nodeId, FLOWS_MAX * ClientRegistry.SHARE_BYTES_PER_FLOW, () -> Instant.EPOCH, () -> nanos);
    }

    private void pass(Duration time) {
        nanos += time.toNanos();
        entry.sample();
        leader.sample();
    }

    private ClientListing list() {
        return ClientListing.of(
                Map.of("n1", entry.report(), "n2", ClientDescription.decode(ClientDescription.encode(leader.report()))),
                List.of("n1", "n2", "n3"));
    }

    private List<FlowDescription> flows() {
        return list().require(socket.info().id()).flows();
    }

    @Test
    void ratesOfAllNodesAddUpUnderOneConnectionUntilItCloses() {
        for (int second = 0; second < 100; second++) {
            entry.call(socket.info(), "").published("t", 10, 100);
            leader.call(socket.info(), "").published("t", 30, 300);
            pass(Duration.ofSeconds(1));
        }

        assertThat(list().clients()).hasSize(1);
        assertThat(list().silentNodes()).containsExactly("n3");
        assertThat(flows()).singleElement().satisfies(flow -> {
            assertThat(flow.messages()).isEqualTo(4000);
            assertThat(flow.messagesPerSecond()).isBetween(39.9, 40.1);
        });
        entry.remove(socket);
        assertThat(list().clients()).isEmpty();
    }

    @Test
    void idleFlowIsForgottenUnlessItsStreamIsOpen() {
        ClientCall call = entry.call(socket.info(), "");
        call.published("out", 1, 1);
        call.subscribes("in", "g");
        pass(Duration.ofSeconds(1));
        pass(ClientRegistry.IDLE_MAX.plusSeconds(1));
        assertThat(flows()).extracting(FlowDescription::topic).containsExactly("in");

        call.end();
        pass(ClientRegistry.IDLE_MAX.plusSeconds(1));
        assertThat(flows()).isEmpty();
    }

    @Test
    void flowsAreLimitedPerConnectionAndPerNode() {
        entry.call(socket.info(), "").published("t".repeat(1000), 1, 1);
        assertThat(flows()).isEmpty();
        for (int i = 0; i <= FLOWS_MAX; i++) {
            entry.call(socket.info(), "").published("t" + i, 1, 1);
            leader.call(leader.restClient("192.0.2.1", "", "agent" + i), "").published("t", 1, 1);
        }

        assertThat(entry.report().get(0).flows()).hasSize(ClientRegistry.FLOWS_PER_CLIENT_MAX);
        assertThat(leader.report()).hasSize(FLOWS_MAX);
    }

    @Test
    void anyUserAgentFitsIntoTheForwardingHeader() {
        ClientInfo client = entry.restClient("192.0.2.1", "", "a;\r\nü" + "x".repeat(9000));

        assertThat(client.userAgent()).startsWith("a;???x");
        assertThat(ClientInfo.fromHeader(client.toHeader())).contains(client);
        assertThat(ClientInfo.fromHeader("a;b")).isEmpty();
    }

    @Test
    void publisherOfUnlistedTopicTakesNoLock() {
        ClientCall call = entry.call(socket.info(), "");
        for (int i = 0; i < ClientRegistry.FLOWS_PER_CLIENT_MAX; i++) {
            call.published("t" + i, 1, 1);
        }

        synchronized (entry) {
            assertThat(CompletableFuture.runAsync(() -> call.published("unlisted", 1, 1)))
                    .succeedsWithin(Duration.ofMinutes(1));
        }
    }

    @Test
    void memberKeepsItsConnectionUntilItsLastStreamEnds() {
        MemberDescription member = new MemberDescription("c", socket.info().address(), "t", Instant.EPOCH, Map.of());
        ClientCall first = entry.call(socket.info(), "");
        ClientCall second = entry.call(socket.info(), "");
        first.joins("g", "c", member.client());
        second.joins("g", "c", member.client());

        second.end();
        assertThat(entry.identify("g", member).origin().connection())
                .isEqualTo(socket.info().id());
        first.end();
        assertThat(entry.identify("g", member)).isEqualTo(member);
    }
}
