package io.mq.web.forward;

import static org.assertj.core.api.Assertions.assertThat;

import io.mq.core.cluster.Operation;
import java.net.URI;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ForwardingFilterTest {

    @ParameterizedTest
    @ValueSource(
            strings = {
                "node",
                "/node",
                "node/",
                "health",
                "endpoints",
                "overview",
                "history",
                "events",
                "access/me",
                "cluster",
                "/cluster/nodes/n1/drain"
            })
    void nodeRequestsAreServedLocally(String path) {
        assertThat(RestOperations.of(path)).isEqualTo(Operation.LOCAL);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "topics",
                "topics/node",
                "groups",
                "topics/messages",
                "topics/t/shred",
                "%zz",
                "",
                "nodes",
                "topics/cluster"
            })
    void otherRequestsAreRoutedToCatalogLeader(String path) {
        assertThat(RestOperations.of(path)).isEqualTo(Operation.CATALOG);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "topics/t/messages",
                "topics/t/partitions/0/messages/1",
                "topics/t/tail",
                "topics/t/scheduled/1",
                "topics/t/groups/explain/settle"
            })
    void messageRequestsNeedNoCoordinator(String path) {
        assertThat(RestOperations.of(path)).isEqualTo(Operation.MESSAGES);
    }

    @ParameterizedTest
    @ValueSource(strings = {"groups/a+b", "groups/%61+b/offsets", "topics/t/groups/a%2Bb/explain"})
    void groupRequestsAreRoutedByTheDecodedName(String path) {
        assertThat(RestOperations.of(path)).isEqualTo(new Operation.Group("a+b"));
    }

    @Test
    void pathAndQueryKeepTheirEncoding() {
        assertThat(ForwardingFilter.target(URI.create("http://h:1/api/v1/topics/a%2Fb?x=%26&y")))
                .isEqualTo("/api/v1/topics/a%2Fb?x=%26&y");
        assertThat(ForwardingFilter.target(URI.create("http://h:1/api/v1/topics")))
                .isEqualTo("/api/v1/topics");
    }

    @Test
    void locationPointsToTheForwardingNode() {
        assertThat(ForwardedResource.localLocation(
                        "http://leader:1/api/v1/topics/t%20", "", URI.create("http://here:2/api/v1/")))
                .isEqualTo("http://here:2/api/v1/topics/t%20");
        assertThat(ForwardedResource.localLocation(
                        "http://leader:1/a/b/api/v1/topics/t", "/a/b", URI.create("http://here:2/mq/api/v1/")))
                .isEqualTo("http://here:2/mq/api/v1/topics/t");
    }
}
