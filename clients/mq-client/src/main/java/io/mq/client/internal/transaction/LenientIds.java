package io.mq.client.internal.transaction;

import io.grpc.Status.Code;
import io.mq.client.MqException;
import io.mq.client.internal.support.DeduplicationId;
import io.mq.client.internal.support.Errors;
import io.mq.client.internal.support.Reasons;
import io.mq.proto.TransactRequest;
import io.mq.proto.TransactionPublish;
import java.util.LinkedHashMap;
import java.util.Map;

/** Removes the deduplication ids from a transaction that can commit only without them. */
final class LenientIds {

    private LenientIds() {}

    static void omitIfTooLarge(TransactRequest.Builder request, int bytesMax) {
        if (hasIds(request) && request.build().getSerializedSize() > bytesMax) {
            omit(request, Errors.transactionTooLarge(bytesMax + " bytes with its ids", "commit more often"));
        }
    }

    /** Returns whether to submit the request again. */
    static boolean tryOmitAfter(MqException refusal, TransactRequest.Builder request) {
        if (refusal.isOutcomeUnknown() || !hasIds(request) || !mayBeCausedByIds(refusal)) {
            return false;
        }
        omit(request, refusal);
        return true;
    }

    private static boolean mayBeCausedByIds(MqException refusal) {
        // Each id needs its own entry and batch header. A server of 0.4.0 accepts only 1,000 entries.
        String field = refusal.metadata().get("field");
        boolean isTooLarge = "publishes".equals(field)
                || "request".equals(field)
                || (refusal.code() == Code.RESOURCE_EXHAUSTED
                        && refusal.reason().isEmpty());
        return isTooLarge
                || DeduplicationId.isMemoryFull(refusal)
                || refusal.reason().equals(Reasons.UPGRADE_UNFINISHED);
    }

    private static boolean hasIds(TransactRequest.Builder request) {
        return request.getPublishesList().stream()
                .anyMatch(each -> !each.getDeduplicationId().isEmpty());
    }

    /** Also merges the entries that only their ids have kept apart. */
    private static void omit(TransactRequest.Builder request, MqException why) {
        DeduplicationId.warnOfOmission(why);
        Map<TransactionPublish, TransactionPublish.Builder> merged = new LinkedHashMap<>();
        for (TransactionPublish entry : request.getPublishesList()) {
            TransactionPublish destination =
                    entry.toBuilder().clearDeduplicationId().clearMessages().build();
            merged.computeIfAbsent(destination, TransactionPublish::toBuilder).addAllMessages(entry.getMessagesList());
        }
        request.clearPublishes();
        merged.values().forEach(request::addPublishes);
    }
}
