package io.mq.core.broker.metadata;

/** What metadata is charged to: a kind, or one topic's metadata of a kind. */
record Owner(MetadataKind kind, int topicId) {

    private static final int NO_TOPIC = -1;

    static Owner of(MetadataKind kind) {
        return new Owner(kind, NO_TOPIC);
    }

    boolean isTopic() {
        return topicId != NO_TOPIC;
    }
}
