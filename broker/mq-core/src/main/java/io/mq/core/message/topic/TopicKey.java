package io.mq.core.message.topic;

import java.nio.ByteBuffer;

/**
 * A key that encrypts a topic's messages. The key is stored wrapped (encrypted) by a master key.
 *
 * @param id unique across all topics
 * @param masterKeyId the id of the master key that wraps this key
 * @param wrapped the wrapped key bytes, which must not be modified
 */
public record TopicKey(int topicId, long id, long masterKeyId, ByteBuffer wrapped) {

    public TopicKey(int topicId, long id, long masterKeyId, byte[] wrapped) {
        this(topicId, id, masterKeyId, ByteBuffer.wrap(wrapped.clone()));
    }

    @Override
    public ByteBuffer wrapped() {
        return wrapped.duplicate();
    }

    public byte[] wrappedBytes() {
        byte[] bytes = new byte[wrapped.remaining()];
        wrapped().get(bytes);
        return bytes;
    }
}
