package io.mq.kafka.fetch;

import io.mq.kafka.api.Api;
import java.util.List;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.protocol.ApiKeys;

/** Lists the requests that read partitions. */
public final class FetchApis {

    private FetchApis() {}

    /**
     * Fetch stops at version 12, the last that names topics, which clients of both group protocols accept. ListOffsets
     * stops at version 7, because later ones ask about Kafka's own tiered storage.
     */
    public static List<Api<?>> apis() {
        return List.of(
                Api.of(ApiKeys.FETCH, 12, FetchRequestData.class, (call, request) -> new Fetch(call).serve(request)),
                Api.of(ApiKeys.LIST_OFFSETS, 7, ListOffsetsRequestData.class, ListOffsets::serve));
    }
}
