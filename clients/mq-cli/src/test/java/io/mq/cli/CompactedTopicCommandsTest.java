package io.mq.cli;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class CompactedTopicCommandsTest extends WithRecordingNode {

    @Test
    void tombstoneIsPublishedOnlyWithAKeyAndWithoutAPayload() {
        assertThat(mq.run("publish t --tombstone").errors()).contains("needs --key");
        assertThat(mq.run("publish t text --key k --tombstone").errors()).contains("takes no payload");
        mq.run("publish t --key k --tombstone").ok();

        assertThat(requests).singleElement().asString().contains("\"key\":\"aw==\"", "\"tombstone\":true");
    }

    @Test
    void optionsBecomeSettings() {
        mq.run(
                        "topic create t --cleanup-policy compact --tombstone-retention 1h --compaction-lag-min 2h --compaction-lag-max 3h")
                .ok();

        assertThat(requests.get(0).replace("\"", ""))
                .contains("cleanupPolicy:compact,tombstoneRetention:1h,compactionLagMin:2h,compactionLagMax:3h");
    }

    @Test
    void addingPartitionsIsExplainedBeforeTheConfirmation() {
        responder = request -> "{\"config\": {\"cleanupPolicy\": \"compact\"}, \"partitions\": [{}]}";
        assertThat(mq.onTerminal()
                        .run("topic alter t -p 2 --server " + url, "n\n")
                        .failed(1))
                .contains("tombstones", "nothing was changed");
        assertThat(requests).noneMatch(request -> request.startsWith("PATCH"));
        assertThat(mq.run("topic alter t -p 2").failed(0)).contains("tombstones");
        assertThat(mq.run("topic alter t -p 1").failed(0)).doesNotContain("tombstones");
        responder = request -> "{}";
        assertThat(mq.run("topic alter t -p 2").failed(0)).doesNotContain("tombstones");
        assertThat(mq.run("topic alter t -p 2 --cleanup-policy compact").failed(0))
                .contains("tombstones");
    }

    @Test
    void upperBoundsAndRemovedOffsetsAreExplained() {
        responder = request -> """
                {"config": {"cleanupPolicy": "compact"}, "topics": [{"name": "t", "compacted": true}],
                 "compactedTopics": ["t"], "compacted": true, "endOffset": 5}""";

        assertThat(mq.run("topic describe t").ok()).contains("upper bound");
        assertThat(mq.run("topic list").errors()).contains("upper bounds");
        assertThat(mq.run("group describe g").ok()).contains("Topic 't' is compacted");
        assertThat(mq.run("message get t 3").errors()).contains("removed by compaction");
    }
}
