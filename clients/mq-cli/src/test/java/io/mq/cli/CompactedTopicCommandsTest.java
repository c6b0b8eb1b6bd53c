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
