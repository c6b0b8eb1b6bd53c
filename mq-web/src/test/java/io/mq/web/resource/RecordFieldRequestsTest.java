package io.mq.web.resource;

import static org.assertj.core.api.Assertions.assertThat;

import io.mq.web.RawHttp;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/** Tests tombstones, create times, header lists and the settings of compaction over REST. */
class RecordFieldRequestsTest extends RequestsThroughFollower {

    private static final String HEADERS =
            "'headerList':[{'name':'a','value':'1'},{'base64':'/w==','name':'b'},{'name':'a','value':'2'},{'name':'n'}]";
    private static final String MEMBERS = "'key':'aw==','tombstone':true,'createTimeMillis':17," + HEADERS;

    private static void assertComplete(String json) {
        assertThat(json).contains(HEADERS, "'tombstone':true", "'createTimeMillis':17", "'payload':''", "'a':'2'");
    }

    @Test
    void everyRepresentationHasTheFieldsAndAnExportRestoresThem() {
        call(201, "POST " + topic + "/messages", "{" + MEMBERS + "}");
        call(201, "POST " + topic + "/messages", "{'delay':'1h'," + MEMBERS + "}");

        assertComplete(get(topic + "/partitions/0/messages"));
        assertComplete(get(topic + "/messages?header.b="));
        assertComplete(get(topic + "/scheduled"));
        String received = post("receive", "{'wait': '10s'}");
        assertComplete(received);
        settle(received, "park");
        call(201, "POST " + topic + "/messages/batch", get(queue + "/export?state=parked"));
        assertComplete(get(topic + "/partitions/0/messages?offset=1"));

        call(200, "PATCH " + queue + "/messages/0/0", "{'payload': 'eA=='}");
        post("redrive", "{}");
        assertThat(post("receive", "{'wait': '10s'}"))
                .contains(HEADERS, "'createTimeMillis':17")
                .doesNotContain("tombstone");
    }

    @Test
    void parkedMessageOutlivesItsExpiryTimeInAnImportAndAfterARedrive() {
        call(201, "POST " + topic + "/messages", "{'payload':'eA=='}");
        settle(post("receive", "{'wait': '10s'}"), "park");
        call(200, "PATCH " + queue + "/messages/0/0", "{'headers': {'mq.expires': '1500000000000'}}");
        assertThat(get(queue + "/messages?state=redriven")).doesNotContain("eA==");

        call(201, "POST " + topic + "/messages/batch", get(queue + "/export?state=parked"));

        assertThat(post("receive", "{'wait': '10s'}")).contains("'offset':1");
        post("redrive", "{}");
        assertThat(post("receive", "{'wait': '10s'}")).contains("'offset':0");
        assertThat(get(queue + "/messages?state=redriven"))
                .contains("'offset':0")
                .doesNotContain("'offset':1");
    }

    @Test
    void rawResponseHasTheFieldsAsHttpHeaders() throws IOException {
        call(201, "POST " + topic + "/messages", "{" + MEMBERS + "}");

        RawHttp.Answer answer =
                new RawHttp(leader.address()).send("GET", "/api/v1" + topic + "/partitions/0/messages/0", new byte[0]);

        assertThat(answer.headers())
                .containsEntry("mq-headers", "a=1&a=2")
                .containsEntry("mq-raw-headers", "b=%2Fw%3D%3D&n")
                .containsEntry("mq-tombstone", "true")
                .containsEntry("mq-create-time-millis", "17");
    }

    @Test
    void invalidFieldsStoreNothing() {
        for (String path : new String[] {"/messages", "/messages/batch"}) {
            String request = "POST " + topic + path;
            assertThat(call(400, request, "{'tombstone':true,'payload':'eA=='}"))
                    .contains("mutually exclusive");
            assertThat(call(400, request, "{'createTimeMillis':-1,'payload':''}"))
                    .contains("createTimeMillis");
            assertThat(call(400, request, "{'headerList':[{'name':'a','base64':'!'}]}"))
                    .contains("invalid base64");
            assertThat(call(400, request, "{'headerList':[{'value':'a'}]}")).contains("name");
            assertThat(call(400, request, "{'headerList':[[]]}")).contains("headerList");
        }

        assertThat(get(topic)).contains("'messages':0");
    }

    @Test
    void compactedTopicsAreMarkedWhereCountsAreUpperBounds() {
        call(201, "POST /topics", "{'name':'table','config':{'cleanupPolicy':'compact,delete'}}");
        call(201, "POST /topics/table/messages", "{" + MEMBERS + "}");
        call(200, "PUT /groups/readers/offsets", "{'topic':'table','offset':0}");

        assertThat(get("/topics/table")).contains("'cleanupPolicy':'compact_delete'");
        assertThat(get("/topics?prefix=table")).contains("'compacted':true");
        assertThat(get("/groups/readers")).contains("'compactedTopics':['table']");
    }
}
