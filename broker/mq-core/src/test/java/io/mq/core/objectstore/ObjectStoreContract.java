package io.mq.core.objectstore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mq.core.config.Configuration;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The behaviour that every {@link ObjectStore} must have. */
public abstract class ObjectStoreContract {

    /** An empty store, which the subclass opens before each test. */
    protected ObjectStore store;

    @AfterEach
    protected void closeStore() throws IOException {
        store.close();
    }

    protected static StoreConfig config(Map<String, String> settings) {
        return StoreConfig.from(Configuration.read(settings.keySet(), key -> Optional.ofNullable(settings.get(key))));
    }

    protected static byte[] content(int bytes) {
        byte[] content = new byte[bytes];
        new Random(bytes).nextBytes(content);
        return content;
    }

    protected void put(String key, int bytes) throws IOException {
        store.put(key, bytes, () -> new ByteArrayInputStream(content(bytes)));
    }

    protected byte[] get(String key) throws IOException {
        try (InputStream in = store.get(key)) {
            return in.readAllBytes();
        }
    }

    /** Returns {@code KEY=SIZE} for each object. */
    protected List<String> list(String prefix) throws IOException {
        List<String> objects = new ArrayList<>();
        store.list(prefix, (key, bytes) -> objects.add(key + "=" + bytes));
        return objects;
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 256 << 10, 1_000_001})
    protected void uploadReplacesTheObject(int bytes) throws IOException {
        put("a/b c+%", 7);
        put("a/b c+%", bytes);

        assertThat(get("a/b c+%")).isEqualTo(content(bytes));
        assertThat(list("")).containsExactly("a/b c+%=" + bytes);
    }

    @Test
    protected void listingCoversOnlyItsPrefix() throws IOException {
        assertThat(list("")).isEmpty();
        put("a/1", 1);
        put("a/b/2", 2);
        put("ab/3", 3);

        assertThat(list("a/")).containsExactlyInAnyOrder("a/1=1", "a/b/2=2");
        assertThat(list("none/")).isEmpty();
    }

    @Test
    protected void missingObjectCanOnlyBeDeleted() throws IOException {
        store.delete("a/none");

        assertThatThrownBy(() -> get("a/none")).isInstanceOf(NoSuchObjectException.class);
        assertThatThrownBy(() -> store.copy("a/none", "b")).isInstanceOf(NoSuchObjectException.class);
    }

    @Test
    protected void copyIsIndependentOfItsSource() throws IOException {
        put("a/source", 5_000);
        put("b/old", 1);
        store.copy("a/source", "b/old");
        store.copy("a/source", "c/new");
        put("a/source", 2);
        store.delete("a/source");

        assertThat(get("b/old")).isEqualTo(content(5_000));
        assertThat(get("c/new")).isEqualTo(content(5_000));
        assertThat(list("a/")).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 256 << 10, 299_999, 300_001})
    protected void contentOfAnotherSizeIsNotStored(int declared) throws IOException {
        assertThatThrownBy(() -> store.put("a", declared, () -> new ByteArrayInputStream(content(300_000))))
                .isExactlyInstanceOf(IOException.class);

        assertThat(list("")).isEmpty();
    }

    @Test
    protected void contentThatFailsAtItsEndIsClosedAndKeepsTheOldObject() throws IOException {
        put("a", 7);
        IOException failure = new IOException("bad checksum");
        AtomicInteger closes = new AtomicInteger();
        InputStream failing = new InputStream() {
            @Override
            public int read() throws IOException {
                throw failure;
            }

            @Override
            public int read(byte[] target, int from, int length) throws IOException {
                throw failure;
            }

            @Override
            public void close() {
                closes.incrementAndGet();
            }
        };

        assertThatThrownBy(() -> store.put(
                        "a",
                        300_000,
                        () -> new SequenceInputStream(new ByteArrayInputStream(content(300_000)), failing)))
                .isSameAs(failure);

        assertThat(closes).hasValue(1);
        assertThat(get("a")).isEqualTo(content(7));
    }

    @Test
    protected void visitorsExceptionPassesThrough() throws IOException {
        put("a/b", 1);
        IOException failure = new NoSuchFileException("of the caller");

        assertThatThrownBy(() -> store.list("", (key, bytes) -> {
                    throw failure;
                }))
                .isSameAs(failure);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "../a", "a//b", "a/", ".mq-store"})
    protected void invalidKeyIsRefused(String key) {
        assertThatThrownBy(() -> put(key, 1)).hasMessageContaining("not an object key");
        assertThatThrownBy(() -> store.delete(key)).hasMessageContaining("not an object key");
    }
}
