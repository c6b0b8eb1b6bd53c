package io.mq.cluster.jgroups;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.mq.cluster.LoopbackPorts;
import io.mq.cluster.peer.ClusterConfigs;
import io.mq.core.config.SocketAddresses.HostAndPort;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jgroups.Address;
import org.jgroups.Event;
import org.jgroups.JChannel;
import org.jgroups.View;
import org.jgroups.protocols.pbcast.GMS;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class ViewMergerTest {

    private final List<JChannel> channels = new ArrayList<>();

    @AfterEach
    void close() {
        channels.forEach(JChannel::close);
    }

    private void awaitOneView() {
        await().atMost(Duration.ofMinutes(1))
                .untilAsserted(() -> assertThat(channels)
                        .allMatch(channel -> channel.getView().size() == 3));
    }

    @Test
    void differentViewsWithTheSameIdAreMerged() throws Exception {
        List<HostAndPort> seeds = Stream.generate(() -> new HostAndPort("127.0.0.1", LoopbackPorts.free()))
                .limit(3)
                .toList();
        for (HostAndPort address : seeds) {
            channels.add(ChannelStack.channel(ClusterConfigs.plain("n", address, seeds))
                    .connect("mq"));
        }
        awaitOneView();

        List<Address> members = channels.get(0).getView().getMembers();
        for (JChannel channel : channels) {
            Address second = channel.getAddress().equals(members.get(2)) ? members.get(2) : members.get(1);
            GMS membership = channel.getProtocolStack().findProtocol(GMS.class);
            membership.installView(View.create(members.get(0), 100, members.get(0), second));
            // The coordinator also proposes the other view, and then discards it. Any node may have to lead the merge.
            membership.getDownProtocol().down(new Event(Event.TMP_VIEW, channel.getView()));
        }

        awaitOneView();
    }
}
