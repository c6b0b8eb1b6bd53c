package io.mq.core.search;

import io.mq.batch.Record;
import io.mq.core.filter.SearchNames;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** Tracks the names in the criteria that no examined message has, which explain an empty result. Not thread-safe. */
final class MissingNames {
    private final SearchNames names;
    private final Set<String> headers;
    private final Set<String> fields;

    MissingNames(Criteria criteria) {
        names = criteria.filter().searchNames();
        headers = new LinkedHashSet<>(criteria.headers().keySet());
        headers.addAll(names.headers());
        fields = new LinkedHashSet<>(names.fields());
    }

    void examine(Record record) {
        if (!headers.isEmpty()) {
            headers.removeIf(name -> record.lastHeaderValue(name) != null);
        }
        if (!fields.isEmpty()) {
            fields.removeIf(names.presentIn(record));
        }
    }

    Findings.Missing result() {
        return new Findings.Missing(List.copyOf(headers), List.copyOf(fields));
    }
}
