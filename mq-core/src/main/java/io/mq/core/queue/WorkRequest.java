package io.mq.core.queue;

import io.mq.core.delivery.StartPosition;
import io.mq.core.message.GroupSettings;
import io.mq.core.message.Names;
import io.mq.core.message.Packer;
import java.time.Duration;
import java.util.Optional;

/**
 * Who wants messages of a queue group, and on which terms.
 *
 * @param consumerId empty for a consumer that goes by its address
 * @param client where it is connected from, for people
 * @param start where a group begins that is new to the topic
 * @param lease empty for the group's
 * @param takesKeyRuns whether it may be sent several messages of one key together
 * @param permissionCheck runs before leased messages are read for the consumer, and throws if it may no longer have them
 */
public record WorkRequest(
        String topic,
        String group,
        String consumerId,
        String client,
        StartPosition start,
        Optional<Duration> lease,
        boolean takesKeyRuns,
        Runnable permissionCheck) {
    public WorkRequest {
        Names.requireValid("consumer_group", group, Names.CHARS_MAX);
        if (!consumerId.isEmpty()) {
            Names.requireValid("consumer_id", consumerId, Names.CHARS_MAX);
        }
        client = Packer.asStored(client, Names.CHARS_MAX);
        lease = lease.map(asked -> GroupSettings.requireLease("lease", asked));
    }

    public WorkRequest(
            String topic,
            String group,
            String consumerId,
            String client,
            StartPosition start,
            Optional<Duration> lease,
            boolean takesKeyRuns) {
        this(topic, group, consumerId, client, start, lease, takesKeyRuns, () -> {});
    }

    /** Of a single call. */
    public WorkRequest(String topic, String group, String consumerId, String client, Optional<Duration> lease) {
        this(topic, group, consumerId, client, StartPosition.EARLIEST, lease, false);
    }

    public WorkRequest withPermissionCheck(Runnable check) {
        return new WorkRequest(topic, group, consumerId, client, start, lease, takesKeyRuns, check);
    }

    String name() {
        return consumerId.isEmpty() ? client : consumerId;
    }
}
