package io.mq.core.broker.metrics;

import io.mq.core.file.CorruptFileException;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** Records reports of stored data that was unreadable or failed its checksum. Thread-safe. */
public final class CorruptionReports {

    private static final Logger LOG = System.getLogger(CorruptionReports.class.getName());

    /** The maximum number of reports kept. Further reports would not help the operator. */
    private static final int REPORTS_MAX = 100;

    /** Guarded by the set's own lock. */
    private final Set<String> reports = new LinkedHashSet<>();

    public void found(IOException damage) {
        if (damage instanceof CorruptFileException corrupt && corrupt.isKnownGap()) {
            return;
        }
        synchronized (reports) {
            if (reports.size() < REPORTS_MAX && reports.add(damage.getMessage())) {
                LOG.log(Level.ERROR, "Stored messages are damaged: {0}", damage.getMessage());
            }
        }
    }

    /** Returns the distinct corruption reports since startup. */
    public List<String> reports() {
        synchronized (reports) {
            return List.copyOf(reports);
        }
    }
}
