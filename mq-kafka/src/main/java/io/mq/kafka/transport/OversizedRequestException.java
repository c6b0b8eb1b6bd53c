package io.mq.kafka.transport;

import org.apache.kafka.common.errors.InvalidRequestException;

/** A frame's length is beyond the limit, as it also is if the client speaks another protocol. */
final class OversizedRequestException extends InvalidRequestException {

    OversizedRequestException(int bytes, int bytesMax) {
        super(
                "a request has %d bytes, but the limit is %d; lower the client's max.request.size, raise mq.limits.message-bytes-max, or check that the client's security.protocol fits this node"
                        .formatted(bytes, bytesMax));
    }
}
