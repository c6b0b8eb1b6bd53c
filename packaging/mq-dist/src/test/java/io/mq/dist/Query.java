package io.mq.dist;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.yaml.snakeyaml.Yaml;

/**
 * The Prometheus query of a dashboard panel, a dashboard variable or an alert.
 *
 * @param texts the panel's legend or the alert's annotations, which may refer to labels of the query result
 */
record Query(String expression, String texts) {
    /** @param file a dashboard or an alert rules file; the YAML parser also reads JSON */
    static List<Query> allIn(Path file) throws IOException {
        return below(new Yaml().load(Files.readString(file))).toList();
    }

    private static Stream<Query> below(Object node) {
        if (node instanceof Collection<?> elements) {
            return elements.stream().flatMap(Query::below);
        }
        if (!(node instanceof Map<?, ?> members)) {
            return Stream.empty();
        }
        if (members.get("query".equals(members.get("type")) ? "query" : "expr") instanceof String expression) {
            return Stream.of(new Query(expression, members.get("legendFormat") + " " + members.get("annotations")));
        }
        return below(members.values());
    }
}
