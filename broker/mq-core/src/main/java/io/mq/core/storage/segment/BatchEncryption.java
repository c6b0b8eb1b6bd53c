package io.mq.core.storage.segment;

import io.mq.batch.RecordBatch;
import java.io.IOException;

/** What a repair needs from the keys of one log. */
public interface BatchEncryption {

    /** Returns false if a batch with correct checksums fails authentication. */
    boolean isAuthentic(RecordBatch batch);

    /** Encrypts or decrypts an authentic batch, unless it already has that form. */
    RecordBatch convert(RecordBatch batch, boolean isEncrypted) throws IOException;
}
