package io.mq.batch;

/** Thrown when a batch or a record is malformed. The message gives the expected and the actual value. */
public final class InvalidBatchException extends RuntimeException {

    public InvalidBatchException(String message) {
        super(message);
    }
}
