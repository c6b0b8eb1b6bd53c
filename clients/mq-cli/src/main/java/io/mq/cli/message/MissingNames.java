package io.mq.cli.message;

import io.mq.cli.shell.Json;
import io.mq.cli.shell.Shell;
import java.util.ArrayList;
import java.util.List;

/** Explains an empty search or tail by the names that were missing in all of its pages. */
public final class MissingNames {

    private final List<String> explanations = new ArrayList<>();
    private boolean hasScanned;

    public void add(Json page) {
        if (page.number("scanned") == 0) {
            return;
        }
        List<String> missing = new ArrayList<>();
        page.texts("missingHeaders").forEach(name -> missing.add("a header named '" + name + "'"));
        page.texts("missingFields").forEach(name -> missing.add("a header or JSON field named '" + name + "'"));
        if (hasScanned) {
            explanations.retainAll(missing);
        } else {
            explanations.addAll(missing);
        }
        hasScanned = true;
    }

    /** Prints the explanations, each only once. */
    public void report(Shell shell) {
        explanations.forEach(missing -> shell.printStatus("No examined message has " + missing + "."));
        explanations.clear();
    }
}
