package io.mq.system.chaos.queue;

import io.grpc.Status;
import io.mq.proto.Message;
import io.mq.proto.ReceiveResponse;
import io.mq.proto.SettleResult;
import io.mq.proto.Settlement;
import io.mq.proto.Settlement.Action;
import io.mq.proto.SharedFields;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Hides a stream's compact responses and ack ranges from the worker, which sees one token and one result per message.
 * Messages from a response that is not compact pass through unchanged, and are acked singly.
 */
final class CompactForm {
    /** Maps the token of an unsettled message to the token of the next offset in the same lease. */
    private final Map<String, String> nextTokens = new ConcurrentHashMap<>();

    List<Message> withTokens(ReceiveResponse response) {
        if (!response.hasShared()) {
            return response.getMessagesList();
        }
        List<Message> messages = new ArrayList<>();
        for (Message message : response.getMessagesList()) {
            String token = token(response.getShared(), message.getOffset());
            nextTokens.put(token, token(response.getShared(), message.getOffset() + 1));
            messages.add(message.toBuilder().setToken(token).build());
        }
        return messages;
    }

    private static String token(SharedFields shared, long offset) {
        return shared.getMessageIdPrefix() + offset + shared.getTokenSuffix();
    }

    List<Settlement> toRanges(List<Settlement> settlements) {
        List<Settlement.Builder> ranges = new ArrayList<>();
        String extendingToken = null;
        for (Settlement settlement : settlements) {
            boolean isAck = settlement.getAction() == Action.ACK;
            if (isAck && settlement.getToken().equals(extendingToken)) {
                Settlement.Builder range = ranges.getLast();
                range.setFollowingCount(range.getFollowingCount() + 1);
            } else {
                ranges.add(settlement.toBuilder());
            }
            String nextToken = nextTokens.remove(settlement.getToken());
            extendingToken = isAck ? nextToken : null;
        }
        return ranges.stream().map(Settlement.Builder::build).toList();
    }

    static List<SettleResult> resultOfEachMessage(List<Settlement> ranges, List<SettleResult> results) {
        require(results.size() == ranges.size(), ranges, results);
        List<SettleResult> expanded = new ArrayList<>();
        for (int i = 0; i < ranges.size(); i++) {
            SettleResult first = results.get(i);
            require(first.getToken().equals(ranges.get(i).getToken()), ranges, results);
            if (first.getFollowingResultsCount() == 0) {
                expanded.addAll(Collections.nCopies(1 + ranges.get(i).getFollowingCount(), first));
            } else {
                require(first.getFollowingResultsCount() == ranges.get(i).getFollowingCount(), ranges, results);
                expanded.add(first);
                first.getFollowingResultsList()
                        .forEach(result -> expanded.add(
                                result.toBuilder().setAction(Action.ACK).build()));
            }
        }
        return expanded;
    }

    private static void require(boolean isMatch, List<Settlement> ranges, List<SettleResult> results) {
        if (!isMatch) {
            throw Status.INTERNAL
                    .withDescription("the results %s do not match the settlements %s".formatted(results, ranges))
                    .asRuntimeException();
        }
    }
}
