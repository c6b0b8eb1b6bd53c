package io.mq.core.filter;

import io.mq.batch.Record;
import io.mq.core.filter.Term.ValueType;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/**
 * The headers and JSON fields that the filter of a search names. An unquoted name stands for the header of that name,
 * or else for the payload's field. Does not change after the filter is parsed.
 */
public final class SearchNames {

    private final FieldPath root = new FieldPath();
    private final Map<String, FieldPath> paths = new LinkedHashMap<>();
    private final Set<String> headers = new LinkedHashSet<>();

    SearchNames() {}

    /** Returns the names that can only be headers. */
    public Set<String> headers() {
        return Collections.unmodifiableSet(headers);
    }

    /** Returns the names that can be headers or fields. */
    public Set<String> fields() {
        return Collections.unmodifiableSet(paths.keySet());
    }

    /** Returns a test of whether the message has one of {@link #fields}, as a header or a field. */
    public Predicate<String> presentIn(Record record) {
        Fields fields = fieldsOf(record);
        return name -> record.lastHeaderValue(name) != null || fields.values().containsKey(paths.get(name));
    }

    void addHeader(String name) {
        headers.add(name);
    }

    Term addField(String name, int place) {
        FieldPath path = paths.computeIfAbsent(name, root::add);
        Expression value = path.hasWildcard()
                ? new Element(path)
                : message -> {
                    String header = message.header(name);
                    return header != null ? header : message.fields().at(path).get(0);
                };
        return new Term(ValueType.ANY, place, value);
    }

    Fields fieldsOf(Record record) {
        return new Fields(record);
    }

    /** The fields of one message. The payload is read at the first use. Not thread-safe. */
    final class Fields {
        private final Record record;
        private Map<FieldPath, List<Object>> values;

        /** The value that {@link Element#any} is testing. */
        private Object element;

        private Fields(Record record) {
            this.record = record;
        }

        private Map<FieldPath, List<Object>> values() {
            if (values == null) {
                values = PayloadReader.read(record.payload(), root);
            }
            return values;
        }

        /** Returns the values at a path, or a single null if there are none. */
        private List<Object> at(FieldPath path) {
            return values().getOrDefault(path, Collections.singletonList(null));
        }
    }

    /** One of the values of a path with {@code [*]}. */
    record Element(FieldPath path) implements Expression {

        @Override
        public Object of(Candidate message) {
            return message.fields().element;
        }

        /** Returns the three-valued OR of a condition over all values of the path. */
        Expression any(Expression condition) {
            return message -> {
                Boolean result = false;
                for (Object value : message.fields().at(path)) {
                    message.fields().element = value;
                    Boolean truth = Values.truth(condition.of(message));
                    if (truth == null) {
                        result = null;
                    } else if (truth) {
                        return true;
                    }
                }
                return result;
            };
        }
    }
}
