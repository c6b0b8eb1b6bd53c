package io.mq.web.resource;

import static org.assertj.core.api.Assertions.assertThat;

import io.mq.core.broker.client.ClientInfo;
import io.mq.core.broker.client.ClientRegistry;
import io.mq.core.broker.client.FlowDescription;
import java.util.List;
import org.junit.jupiter.api.Test;

class ClientConnectionRequestsTest extends RequestsThroughFollower {

    private final ClientRegistry registry = follower.broker().clients().local();

    @Test
    void forwardedPublishesCountForOneClientOfTheFollower() {
        for (int i = 0; i < 3; i++) {
            call(201, "POST " + topic + "/messages", "{'payload': ''}");
        }

        assertThat(leader.broker().clients().local().report()).singleElement().satisfies(client -> {
            assertThat(client.info().node())
                    .isEqualTo(follower.broker().status().nodeId());
            assertThat(client.flows()).extracting(FlowDescription::messages).containsExactly(3L);
        });
    }

    @Test
    void connectionsAreFilteredPagedAndClosed() {
        for (int i = 1; i <= 3; i++) {
            registry.call(registry.add("192.0.2.1:" + i, () -> {}).called("u" + i, () -> "shop"), "")
                    .subscribes(name, "g" + i);
        }
        String list = "/client-connections?topic=" + name;

        String first = get(list + "&pageSize=2");
        assertThat(all("user", first)).containsExactly("u1", "u2");
        assertThat(all(
                        "user",
                        get(list + "&pageToken=" + all("nextPageToken", first).get(0))))
                .containsExactly("u3");
        assertThat(List.of("&group=g2", "&user=u2", "&search=G2"))
                .allSatisfy(
                        filter -> assertThat(all("user", get(list + filter))).containsExactly("u2"));
        assertThat(get(list + "&direction=publish")).contains("'total':0");
        call(400, "GET " + list + "&sort=size", "");

        String one = "/client-connections/" + all("id", first).get(0);
        call(204, "DELETE " + one, "");
        call(404, "GET " + one, "");
    }

    @Test
    void restClientCannotBeClosed() {
        ClientInfo client = registry.restClient("192.0.2.1", "", "curl");
        registry.call(client, "").published(name, 1, 1);

        assertThat(call(400, "DELETE /client-connections/" + client.id(), "")).contains("revoke its token");
    }

    @Test
    void singleNodeHasAddressUptimeAndMemory() {
        assertThat(get("/cluster")).contains("'httpAddress':'127.0.0.1:", "'uptimeSeconds':", "'name':'connections'");
    }
}
