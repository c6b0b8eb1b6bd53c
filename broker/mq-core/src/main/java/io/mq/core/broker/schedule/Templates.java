package io.mq.core.broker.schedule;

import io.mq.batch.BatchCipher;
import io.mq.batch.EncryptedBatch;
import io.mq.batch.Partitioner;
import io.mq.batch.Record;
import io.mq.batch.Record.Header;
import io.mq.batch.RecordBatch;
import io.mq.batch.RecordCodec;
import io.mq.core.broker.encryption.BatchEncryptor;
import io.mq.core.broker.publish.Publisher;
import io.mq.core.broker.shard.Shards;
import io.mq.core.encryption.Keyring;
import io.mq.core.error.BrokerException;
import io.mq.core.error.Reason;
import io.mq.core.message.Bounds;
import io.mq.core.message.schedule.Schedule;
import io.mq.core.message.schedule.ScheduleKey;
import io.mq.core.message.topic.Expiry;
import io.mq.core.message.topic.Topic;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Checks, stores and reads the messages of schedules. Thread-safe and non-blocking. */
public final class Templates {

    private static final String NAME_HEADER = "mq.schedule";
    private static final String DUE_HEADER = "mq.schedule.due";
    private static final Header MANUAL = new Header("mq.schedule.manual", "true");

    /** Every node keeps all templates in memory. */
    private static final int BYTES_MAX = 64 << 10;

    private final Shards shards;
    private final Publisher publisher;
    private final BatchEncryptor encryptor;
    private final Keyring keyring;

    public Templates(Shards shards, Publisher publisher, BatchEncryptor encryptor, Keyring keyring) {
        this.shards = shards;
        this.publisher = publisher;
        this.encryptor = encryptor;
        this.keyring = keyring;
    }

    /** Sorts the headers, because clients send them from maps, whose order can change with each start. */
    static Record normalize(Record message) {
        if (message.sizeInBytes() > BYTES_MAX) {
            throw BrokerException.of(
                    Reason.MESSAGE_TOO_LARGE,
                    "the schedule's message has %d bytes, at most %d are allowed; send a reference to the data instead"
                            .formatted(message.sizeInBytes(), BYTES_MAX),
                    Map.of("field", "payload", "max", Integer.toString(BYTES_MAX)));
        }
        for (Header header : message.headers()) {
            if (header.name().equals(Record.EXPIRES_HEADER)) {
                throw Bounds.invalid(
                        "headers",
                        "must not have mq.expires, which would end all later occurrences; set a ttl instead");
            }
            if (header.name().equals(NAME_HEADER) || header.name().startsWith(NAME_HEADER + ".")) {
                throw Bounds.invalid("headers", "must not have mq.schedule or mq.schedule.*, which the broker sets");
            }
        }
        Expiry.requireValid(message.headers());
        return message.withHeaders(message.headers().stream()
                .sorted(Comparator.comparing(Header::name))
                .toList());
    }

    static Record occurrence(Record message, String name, long dueAt, boolean isManual) {
        List<Header> headers = new ArrayList<>(message.headers());
        headers.add(new Header(NAME_HEADER, name));
        headers.add(new Header(DUE_HEADER, Long.toString(dueAt)));
        if (isManual) {
            headers.add(MANUAL);
        }
        return message.withHeaders(headers);
    }

    /** Without a key, the name chooses the partition, which keeps the occurrences in order. */
    static int partitionOf(Topic topic, String name, Record message) {
        return new Partitioner()
                .choose(message.key().or(() -> Optional.of(StandardCharsets.UTF_8.encode(name))), topic.partitions());
    }

    void requirePublishable(Topic topic, String name, Record message, long now) {
        publisher.requireWithinLimits(topic, occurrence(message, name, now, true));
    }

    RecordBatch storable(Topic topic, Record message) {
        return encryptor.encrypt(shards.catalog(), topic.partition(0), RecordBatch.of(List.of(message)));
    }

    /** Returns false for an unreadable template, so that a declaration replaces it. */
    boolean hasMessage(Schedule schedule, Record message) {
        try {
            return read(schedule).equals(message);
        } catch (BrokerException unreadable) {
            return false;
        }
    }

    Record read(Schedule schedule) {
        RecordBatch stored = schedule.template();
        return RecordCodec.decode((stored.isEncrypted() ? decrypt(schedule.key(), stored) : stored)
                .records()
                .get(0));
    }

    private RecordBatch decrypt(ScheduleKey key, RecordBatch stored) {
        BatchCipher cipher = keyring.cipher(shards.state().requireKey(EncryptedBatch.keyId(stored)));
        try {
            return EncryptedBatch.decrypt(
                    stored, key.topicId(), 0, cipher, ByteBuffer.allocate(EncryptedBatch.decryptedSize(stored)));
        } catch (GeneralSecurityException e) {
            throw BrokerException.of(
                    Reason.CORRUPT_DATA,
                    "the message of schedule '%s' cannot be decrypted (%s); declare the schedule again"
                            .formatted(key.name(), e.getMessage()));
        }
    }
}
