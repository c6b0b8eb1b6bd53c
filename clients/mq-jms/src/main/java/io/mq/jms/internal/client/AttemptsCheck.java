package io.mq.jms.internal.client;

import io.mq.client.MqClient;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Warns if {@code maxAttempts} has no effect, because a group exists with another value. Thread-safe. */
public final class AttemptsCheck {
    private static final Logger LOG = System.getLogger(AttemptsCheck.class.getName());

    /** Forgetting a check costs only one more request and warning. */
    private static final int CHECKS_MAX = 10_000;

    private record Check(String group, int wanted) {}

    private final MqClient client;
    private final Set<Check> started = ConcurrentHashMap.newKeySet();

    AttemptsCheck(MqClient client) {
        this.client = client;
    }

    /** Compares the option, if it is set, with the group's setting. Each pair is checked once, in the background. */
    public void start(String group, Options options) {
        if (!options.values().containsKey(Option.MAX_ATTEMPTS)) {
            return;
        }
        if (started.size() > CHECKS_MAX) {
            started.clear();
        }
        int wanted = options.number(Option.MAX_ATTEMPTS);
        if (!started.add(new Check(group, wanted))) {
            return;
        }
        var _ = client.admin().describeGroup(group).whenComplete((description, failure) -> {
            if (failure != null) {
                LOG.log(
                        Level.INFO,
                        "Cannot check whether maxAttempts applies to {0}: {1}",
                        group,
                        JmsErrors.of(failure).getMessage());
                return;
            }
            int actual = description.settings().maxAttempts().orElse(wanted);
            if (actual != wanted) {
                LOG.log(
                        Level.WARNING,
                        "maxAttempts={1} has no effect on {0}, which exists with {2}. To apply it: mq group alter {0} --max-attempts {1}",
                        group,
                        Integer.toString(wanted),
                        Integer.toString(actual));
            }
        });
    }
}
