package io.mq.client.internal.transaction;

import io.mq.client.Destinations;
import io.mq.client.MqException;
import io.mq.client.Transaction;
import io.mq.client.internal.support.Reasons;
import io.mq.proto.TransactRequest;
import io.mq.proto.TransactionPublish;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.List;

/** Removes the messages for deleted temporary destinations from a request that the server has refused. */
final class UndeliverableReplies {

    private static final Logger LOG = System.getLogger(Transaction.class.getName());

    /** A refusal names no topic if the deletion overtook the request. The next one does, unless the node lags. */
    private static final int UNNAMED_REFUSALS_MAX = 3;

    private final TransactRequest.Builder request;
    private int unnamedRefusals;

    UndeliverableReplies(TransactRequest.Builder request) {
        this.request = request;
    }

    /** Returns whether to submit what is left of the request, under a new sequence number. */
    boolean tryRecoverFrom(MqException refusal) {
        if (refusal.isOutcomeUnknown() || !refusal.reason().equals(Reasons.TOPIC_NOT_FOUND)) {
            return false;
        }
        String topic = refusal.metadata().get("topic");
        if (topic == null) {
            return request.getPublishesList().stream().anyMatch(publish -> Destinations.isTemporary(publish.getTopic()))
                    && ++unnamedRefusals <= UNNAMED_REFUSALS_MAX;
        }
        List<TransactionPublish> rest = request.getPublishesList().stream()
                .filter(publish -> !publish.getTopic().equals(topic))
                .toList();
        if (!Destinations.isTemporary(topic) || rest.size() == request.getPublishesCount()) {
            return false;
        }
        LOG.log(Level.INFO, "A transaction drops its messages to the deleted temporary destination {0}", topic);
        request.clearPublishes().addAllPublishes(rest);
        unnamedRefusals = 0;
        return true;
    }
}
