package io.mq.cluster.jgroups;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.mq.cluster.LoopbackPorts;
import io.mq.cluster.peer.ClusterConfigs;
import io.mq.cluster.thread.ClusterThreads;
import io.mq.core.config.SocketAddresses.HostAndPort;
import io.mq.core.tls.LiveCertificates;
import io.mq.core.tls.TestAuthority;
import java.io.DataInput;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.stream.Stream;
import org.jgroups.Address;
import org.jgroups.BytesMessage;
import org.jgroups.Event;
import org.jgroups.JChannel;
import org.jgroups.Message;
import org.jgroups.Receiver;
import org.jgroups.blocks.cs.ReceiverAdapter;
import org.jgroups.blocks.cs.TcpServer;
import org.jgroups.protocols.FD_ALL3;
import org.jgroups.protocols.TCP;
import org.jgroups.protocols.TCPPING;
import org.jgroups.protocols.VERIFY_SUSPECT2;
import org.jgroups.protocols.pbcast.GMS;
import org.jgroups.stack.Protocol;
import org.jgroups.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that a frozen, dead or moved peer does not hold up the other nodes. */
@Tag("slow")
@Execution(ExecutionMode.CONCURRENT)
class PeerFaultsTest {

    private static final Duration SOON = Duration.ofSeconds(30);

    private final List<HostAndPort> addresses = Stream.generate(
                    () -> new HostAndPort("127.0.0.1", LoopbackPorts.free()))
            .limit(3)
            .toList();
    private final List<JChannel> channels = new ArrayList<>();
    private final CompletableFuture<Void> thawed = new CompletableFuture<>();
    private final ExecutorService thread = ClusterThreads.boundedPool("test", 1, 100);

    @AfterEach
    void close() {
        thawed.complete(null);
        channels.forEach(JChannel::close);
        thread.shutdown();
    }

    /** Connects a channel that never removes a member because of a timeout. */
    private JChannel connect(int number, List<HostAndPort> seeds, Optional<LiveCertificates> tls) throws Exception {
        JChannel channel = ChannelStack.channel(ClusterConfigs.encrypted("n", addresses.get(number), seeds, tls));
        channels.add(channel);
        protocol(channel, VERIFY_SUSPECT2.class).setTimeout(Duration.ofHours(1).toMillis());
        return channel.connect("mq");
    }

    /** Connects three channels, and sorts them in view order. */
    private void connectAll(Optional<LiveCertificates> tls) throws Exception {
        for (int i = 0; i < 3; i++) {
            connect(i, addresses, tls);
        }
        awaitViewOf(channels);
        List<Address> view = channels.get(0).getView().getMembers();
        channels.sort(Comparator.comparingInt(channel -> view.indexOf(channel.getAddress())));
    }

    private static void awaitViewOf(List<JChannel> members) {
        await().atMost(SOON)
                .until(() -> members.stream().allMatch(each -> each.getView().size() == members.size()));
    }

    private static <T extends Protocol> T protocol(JChannel channel, Class<T> type) {
        return channel.getProtocolStack().findProtocol(type);
    }

    private static TcpServer server(JChannel channel) {
        return (TcpServer) protocol(channel, TCP.class).getValue("srv");
    }

    /** Answers each request with 1 MiB, on a single thread. */
    private ChannelCalls calls(JChannel channel) {
        ChannelCalls calls = new ChannelCalls(
                channel, request -> thread, (from, request) -> new byte[1 << 20], (from, request, answer) -> {});
        channel.setReceiver(new Receiver() {
            @Override
            public void receive(Message message) {
                calls.received(message);
            }
        });
        return calls;
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void frozenPeerBlocksNeitherResponsesNorHeartbeatsNorViews(boolean hasTls, @TempDir Path directory)
            throws Exception {
        connectAll(hasTls ? TestAuthority.create(directory.resolve("ca")).certificates() : Optional.empty());
        JChannel sender = channels.get(0);
        JChannel healthy = channels.get(1);
        JChannel frozen = channels.get(2);
        server(frozen).receiver(new ReceiverAdapter() {
            @Override
            public void receive(Address from, DataInput in, int length) throws IOException {
                thawed.join();
                in.readFully(new byte[length]);
            }
        });

        ChannelCalls answering = calls(sender);
        byte[] request = ByteBuffer.allocate(1 + Long.BYTES).put((byte) 1).array();
        for (int i = 0; i < 16; i++) {
            answering.received(new BytesMessage(sender.getAddress(), request).setSrc(frozen.getAddress()));
        }
        assertThat(calls(healthy).call(sender.getAddress(), new byte[0], SOON)).succeedsWithin(SOON);

        FD_ALL3 heartbeats = protocol(healthy, FD_ALL3.class);
        protocol(frozen, FD_ALL3.class).stop();
        int received = heartbeats.getHeartbeatsReceived();
        await().atMost(SOON).until(() -> heartbeats.getHeartbeatsReceived() >= received + 3);

        assertThat(thread.submit(
                        () -> protocol(sender, GMS.class).up(new Event(Event.SUSPECT, List.of(frozen.getAddress())))))
                .succeedsWithin(SOON);
        awaitViewOf(List.of(sender, healthy));
    }

    @Test
    void memberThatRefusesConnectionsLeavesTheViewWithoutATimeout() throws Exception {
        connectAll(Optional.empty());
        TcpServer coordinator = server(channels.get(0));
        // Suppress the notice of a graceful close, which a killed process does not send.
        coordinator.forAllConnections((peer, connection) -> connection.setClosedGracefully(true));
        coordinator.stop();
        awaitViewOf(channels.subList(1, 3));
    }

    @Test
    void memberWhoseAddressIsLearnedDuringAViewChangeStaysReachable() throws Exception {
        connectAll(Optional.empty());
        channels.sort(Comparator.comparing(channel -> server(channel).localAddress()));
        ChannelCalls lowest = calls(channels.get(0));
        calls(channels.get(1));
        Address peer = channels.get(1).getAddress();
        assertThat(lowest.call(peer, new byte[0], SOON)).succeedsWithin(SOON);

        protocol(channels.get(0), TCP.class).retainAll(List.of());

        assertThat(lowest.call(peer, new byte[0], SOON)).succeedsWithin(SOON);
    }

    @Test
    void proposalsDoNotPileUpForASilentNodeOutsideTheView() throws Exception {
        JChannel channel = connect(0, addresses.subList(0, 1), Optional.empty());
        ChannelCalls calls = calls(channel);
        byte[] proposal = new byte[1000];
        List<Message> sent = new ArrayList<>();
        channel.getProtocolStack().insertProtocolAtTop(new Protocol() {
            @Override
            public Object down(Message message) {
                return message.getLength() > proposal.length && sent.add(message);
            }
        });
        Address leader = UUID.randomUUID();

        for (int i = 0; i < 10; i++) {
            assertThat(calls.callOrdered(leader, proposal, Duration.ZERO)).failsWithin(SOON);
        }
        assertThat(sent).hasSize(1);

        byte[] response = ByteBuffer.allocate(1 + Long.BYTES).put((byte) 2).array();
        calls.received(new BytesMessage(channel.getAddress(), response).setSrc(leader));
        assertThat(calls.callOrdered(leader, proposal, Duration.ZERO)).failsWithin(SOON);
        assertThat(sent).hasSize(2);
    }

    @Test
    void seedsAreResolvedAgainAndTheLatecomerIsLastInTheView() throws Exception {
        connect(0, addresses.subList(0, 2), Optional.empty());
        connect(1, addresses.subList(0, 2), Optional.empty());
        awaitViewOf(channels);
        JChannel late = connect(2, addresses.subList(2, 3), Optional.empty());

        // A change of the seed's text stands in for a change of its DNS record.
        protocol(late, TCPPING.class)
                .setValue(
                        "initial_hosts_str",
                        "127.0.0.1[%d],127.0.0.1[%d]"
                                .formatted(
                                        addresses.get(0).port(),
                                        addresses.get(1).port()));

        awaitViewOf(channels);
        assertThat(late.getView().getMembers()).endsWith(late.getAddress());
    }

    @Test
    void largerPartComesFirstInAMergedView() {
        Address alone = new UUID(0, 1);
        List<Address> running = List.of(new UUID(0, 3), new UUID(0, 2));
        assertThat(new LargestViewFirst().getNewMembership(List.of(List.of(alone), List.of(), running)))
                .containsExactly(running.get(0), running.get(1), alone);
    }

    @Test
    void replacedProtocolsKeepTheirIdsOnTheWire() {
        assertThat(new PeerTransport().getId()).isEqualTo(new TCP().getId());
        assertThat(new SeedDiscovery().getId()).isEqualTo(new TCPPING().getId());
    }
}
