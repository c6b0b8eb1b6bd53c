package io.mq.core.objectstore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import org.junit.jupiter.api.Test;

class StoredObjectTest {

    @Test
    void contentWithAnotherChecksumIsNotStored() {
        MemoryObjectStore store = new MemoryObjectStore();
        StoredObject object = new StoredObject("tier/1", 3, 7);

        assertThatThrownBy(() -> object.upload(store, new History(1), () -> new ByteArrayInputStream(new byte[3])))
                .hasMessageContaining("checksum");
        assertThat(store.objects).isEmpty();
    }
}
