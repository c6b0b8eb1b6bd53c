package io.mq.system.kafka;

import java.util.Map;
import java.util.Set;

/**
 * What must be equal on both brokers when a group has settled. Which member owns a partition depends on timing.
 *
 * @param members the client ids that the broker lists, with their instance ids
 * @param partitions the partitions that have an owner
 * @param problems the consumers' fatal exceptions and wrong records, and where the broker disagrees with them
 */
record GroupView(Set<String> members, Map<String, Progress> partitions, Set<String> problems) {

    /** @param read the number of records that the group has read without a gap */
    record Progress(int owners, long read, long committed) {
        @Override
        public String toString() {
            return "(owners %d, read %d, committed %d)".formatted(owners, read, committed);
        }
    }

    @Override
    public String toString() {
        return "members %s, partitions %s, problems %s".formatted(members, partitions, problems);
    }
}
