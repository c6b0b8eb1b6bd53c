package io.mq.core.seal;

import io.mq.batch.BatchCipher;
import io.mq.core.error.BrokerException;
import io.mq.core.error.Reason;
import io.mq.core.error.StartupException;
import io.mq.core.error.StartupFailure;
import io.mq.core.message.TopicKey;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Makes keys for topics, and unwraps those that there are.
 *
 * <p>Safe for use by any thread.
 */
public final class Keyring {

    private final List<GivenKey> given;
    private final List<MasterKey> masterKeys;
    private final RandomGenerator random;

    /** By the key's id. */
    private final Map<Long, Unwrapped> unwrapped = new ConcurrentHashMap<>();

    private record Unwrapped(int topicId, BatchCipher cipher) {}

    /** @param random has to be one for cryptography */
    public Keyring(List<GivenKey> given, RandomGenerator random) {
        this.given = List.copyOf(given);
        this.masterKeys = given.stream().map(GivenKey::key).toList();
        this.random = random;
    }

    public static Keyring of(MasterSecrets secrets, RandomGenerator random) {
        return new Keyring(secrets.keys(random), random);
    }

    /** The id of the master key to begin with; empty where nothing is to be sealed. */
    public Optional<Long> masterKeyId() {
        return succession().stream().findFirst();
    }

    /** The ids of the master keys in the order of their use: the first that is no spare, then the spare ones. */
    public List<Long> succession() {
        return Stream.concat(
                        given.stream().filter(each -> !each.isSpare()).limit(1),
                        given.stream().filter(GivenKey::isSpare))
                .map(each -> each.key().id())
                .toList();
    }

    /** The keys that may have been in use before one of the {@link #succession}. */
    public List<GivenKey> before(long masterKeyId) {
        List<Long> fromThere =
                succession().stream().dropWhile(id -> id != masterKeyId).toList();
        return given.stream()
                .filter(each -> !fromThere.contains(each.key().id()))
                .toList();
    }

    /** The ids of all master keys. */
    public Set<Long> masterKeyIds() {
        return masterKeys.stream().map(MasterKey::id).collect(Collectors.toUnmodifiableSet());
    }

    private Optional<MasterKey> find(long masterKeyId) {
        return masterKeys.stream().filter(key -> key.id() == masterKeyId).findFirst();
    }

    /** @throws BrokerException {@link Reason#MASTER_KEY_MISSING} */
    private MasterKey masterKey(long id) {
        return find(id).orElseThrow(() -> missing(id));
    }

    /** Makes a new key, wrapped by a master key. */
    public TopicKey create(int topicId, long masterKeyId) {
        byte[] secret = new byte[XaesGcm.KEY_BYTES];
        random.nextBytes(secret);
        long id = random.nextLong();
        MasterKey masterKey = masterKey(masterKeyId);
        TopicKey key = new TopicKey(topicId, id, masterKey.id(), masterKey.wrap(context(topicId, id), secret));
        unwrapped.put(id, new Unwrapped(topicId, new XaesGcm(secret, random)));
        return key;
    }

    private static byte[] context(int topicId, long id) {
        byte[] use = "mq topic key".getBytes(StandardCharsets.US_ASCII);
        return ByteBuffer.allocate(use.length + 4 + 8)
                .put(use)
                .putInt(topicId)
                .putLong(id)
                .array();
    }

    /**
     * What seals and opens with a key.
     *
     * @throws BrokerException {@link Reason#MASTER_KEY_MISSING}
     */
    public BatchCipher cipher(TopicKey key) {
        Unwrapped known = unwrapped.get(key.id());
        return (known == null ? unwrapped.computeIfAbsent(key.id(), id -> unwrap(key)) : known).cipher;
    }

    private Unwrapped unwrap(TopicKey key) {
        return new Unwrapped(key.topicId(), new XaesGcm(secret(key), random));
    }

    /** The same key, wrapped by another master key. */
    public TopicKey wrapAnew(TopicKey key, long masterKeyId) {
        MasterKey masterKey = masterKey(masterKeyId);
        byte[] wrapped = masterKey.wrap(context(key.topicId(), key.id()), secret(key));
        return new TopicKey(key.topicId(), key.id(), masterKey.id(), wrapped);
    }

    private byte[] secret(TopicKey key) {
        MasterKey masterKey = masterKey(key.masterKeyId());
        try {
            return masterKey.unwrap(context(key.topicId(), key.id()), key.wrappedBytes());
        } catch (GeneralSecurityException e) {
            throw BrokerException.caused(
                    Reason.CORRUPT_DATA,
                    "the key of topic %d is not the one that master key %s has wrapped"
                            .formatted(key.topicId(), name(masterKey.id())),
                    e);
        }
    }

    /** What a node answers that lacks a master key. */
    public static BrokerException missing(long masterKeyId) {
        return BrokerException.of(
                Reason.MASTER_KEY_MISSING,
                "messages are encrypted under master key %s, which this node was not given; start it with the mq.encryption.master-key-file of the other nodes"
                        .formatted(name(masterKeyId)));
    }

    /** Forgets the keys of a topic that is gone. */
    public void forget(int topicId) {
        unwrapped.values().removeIf(key -> key.topicId == topicId);
    }

    /**
     * Makes sure that what is stored can be read.
     *
     * @param masterKeyId of a master key that something stored needs
     * @throws StartupException where it is not there
     */
    public void require(long masterKeyId) {
        if (find(masterKeyId).isPresent()) {
            return;
        }
        String given = masterKeys.isEmpty()
                ? "no master key is given"
                : "master key "
                        + masterKeys.stream().map(key -> name(key.id())).collect(Collectors.joining(", "))
                        + " is given";
        throw new StartupException(
                StartupFailure.BAD_CONFIGURATION,
                "the data are encrypted under master key %s, and %s; have mq.encryption.master-key-file name the file with the key that they were stored with"
                        .formatted(name(masterKeyId), given));
    }

    /** How people read the id of a master key. */
    public static String name(long masterKeyId) {
        return "%016x".formatted(masterKeyId);
    }
}
