package io.mq.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.mq.kafka.api.Api;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class ApiVersionsTest {

    @RegisterExtension
    static final TestKafka kafka = TestKafka.with()
            .serving(node -> List.of(Api.of(
                    ApiKeys.PRODUCE,
                    11,
                    ProduceRequestData.class,
                    (call, request) -> CompletableFuture.completedFuture(new ProduceResponseData()))));

    @Test
    void produceIsAdvertisedFromVersionZero() {
        ApiVersionsResponseData response = kafka.connect().call(new ApiVersionsRequestData(), 0);

        assertThat(response.apiKeys().find(ApiKeys.PRODUCE.id).minVersion()).isZero();
        assertThat(response.apiKeys().find(ApiKeys.PRODUCE.id).maxVersion()).isEqualTo((short) 11);
    }

    @Test
    void newerVersionGetsVersionZeroErrorAndMayRetry() {
        RawClient client = kafka.connect();
        client.sendFrame(ByteBuffer.allocate(12)
                .putShort(ApiKeys.API_VERSIONS.id)
                .putShort((short) 99)
                .putInt(7)
                .array());

        ByteBuffer frame = client.receiveFrame();

        assertThat(frame.getInt()).isEqualTo(7);
        ApiVersionsResponseData error = new ApiVersionsResponseData(new ByteBufferAccessor(frame), (short) 0);
        assertThat(error.errorCode()).isEqualTo(Errors.UNSUPPORTED_VERSION.code());
        short newest = error.apiKeys().find(ApiKeys.API_VERSIONS.id).maxVersion();
        ApiVersionsResponseData retried = client.call(new ApiVersionsRequestData(), newest);
        assertThat(retried.errorCode()).isZero();
    }
}
