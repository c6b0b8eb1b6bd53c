package io.mq.kafka.transport;

import io.mq.core.error.Failures;
import io.mq.core.error.Reason;
import io.mq.kafka.api.KafkaErrors;
import java.util.EnumSet;
import java.util.Set;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.ApiError;

/** Builds the response that reports the failure of a whole request. */
final class ErrorResponses {

    private static final Set<ApiKeys> OF_GROUPS = EnumSet.of(
            ApiKeys.FIND_COORDINATOR,
            ApiKeys.JOIN_GROUP,
            ApiKeys.SYNC_GROUP,
            ApiKeys.HEARTBEAT,
            ApiKeys.LEAVE_GROUP,
            ApiKeys.OFFSET_COMMIT,
            ApiKeys.OFFSET_FETCH,
            ApiKeys.OFFSET_DELETE,
            ApiKeys.LIST_GROUPS,
            ApiKeys.DESCRIBE_GROUPS,
            ApiKeys.DELETE_GROUPS,
            ApiKeys.CONSUMER_GROUP_HEARTBEAT,
            ApiKeys.CONSUMER_GROUP_DESCRIBE);

    private ErrorResponses() {}

    /** Returns null for a request that has no response. */
    static ApiMessage of(AbstractRequest request, Throwable failure) {
        boolean isOfGroup = OF_GROUPS.contains(request.apiKey());
        ApiError error = isOfGroup ? KafkaErrors.ofGroup(failure) : KafkaErrors.of(failure);
        if (isOfGroup && Failures.hasReason(failure, Reason.UNAUTHENTICATED)) {
            error = new ApiError(Errors.GROUP_AUTHORIZATION_FAILED, error.message());
        }
        AbstractResponse response = request.getErrorResponse(0, error.exception());
        return response == null ? null : response.data();
    }
}
