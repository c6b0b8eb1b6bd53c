package io.mq.core.broker.repair;

import io.mq.core.message.Place;
import java.util.Collection;
import java.util.concurrent.CompletableFuture;

/** The search for sound copies of damaged data. Its retries back off, so its last result may be minutes old. */
public interface CopySearch {
    /** Searches again at once, without blocking the caller. The records do not count as lost in the meantime. */
    CompletableFuture<Void> searchAgain(Collection<Place> records);
}
