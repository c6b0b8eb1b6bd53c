package io.mq.kafka.admin;

import io.mq.core.message.topic.Topic;
import io.mq.core.message.topic.TopicConfig;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.List;

/**
 * What a Kafka client's topic settings become in mq.
 *
 * @param warnings where the result differs from Kafka's. The protocol has no field for them
 */
record ConfigChange(TopicConfig config, List<String> warnings) {

    private static final Logger LOG = System.getLogger(ConfigChange.class.getName());

    /** Logs the warnings unless nothing has changed, because MirrorMaker sends all settings again at an interval. */
    void warn(TopicConfig before, Topic after) {
        if (!before.equals(after.config())) {
            warnings.forEach(warning -> LOG.log(Level.WARNING, "Topic ''{0}'': {1}", after.name(), warning));
        }
    }
}
