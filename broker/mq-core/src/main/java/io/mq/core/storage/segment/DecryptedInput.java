package io.mq.core.storage.segment;

import io.mq.batch.RecordBatch;
import io.mq.core.file.BulkInput;
import io.mq.core.file.CorruptFileException;
import io.mq.core.file.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;

/** Reads a segment as it was before its encryption. Holds one batch in memory, and does not close the file. */
public final class DecryptedInput extends BulkInput {

    private final Path path;
    private final BatchScanner scanner;
    private final BatchEncryption encryption;
    private ByteBuffer rest = ByteBuffer.allocate(0);

    public DecryptedInput(Path path, DiskFile file, BatchEncryption encryption) throws IOException {
        this.path = path;
        this.scanner = new BatchScanner(path, file, 0, Math.toIntExact(file.size()));
        this.encryption = encryption;
    }

    @Override
    public int read(byte[] target, int from, int length) throws IOException {
        if (!rest.hasRemaining()) {
            if (!scanner.hasBatch()) {
                return -1;
            }
            RecordBatch batch = RecordBatch.wrap(scanner.batch());
            if (batch.damage().isPresent() || !encryption.isAuthentic(batch)) {
                throw new CorruptFileException(path, scanner.position(), "the batch cannot be decrypted");
            }
            rest = encryption.convert(batch, false).bytes();
        }
        int count = Math.min(length, rest.remaining());
        rest.get(target, from, count);
        if (!rest.hasRemaining()) {
            scanner.advance();
        }
        return count;
    }
}
