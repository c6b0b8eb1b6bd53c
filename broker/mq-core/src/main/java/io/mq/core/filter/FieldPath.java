package io.mq.core.filter;

import java.util.HashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A node in the tree of the JSON paths that a filter names, such as {@code items[0].sku}. The root stands for the whole
 * payload. The tree does not change after the filter is parsed.
 */
final class FieldPath {

    /** Matches {@code .name}, {@code ."any name"}, {@code [0]} or {@code [*]}. */
    static final Pattern STEP = Pattern.compile("\\.(?:\"(?<quoted>(?:[^\"]|\"\")*+)\""
            + "|(?<plain>\\p{javaJavaIdentifierPart}*+))|\\[(?<index>\\d{1,9}|\\*)]");

    /** The maximum length of a path, which bounds the recursion of {@link PayloadReader}. */
    static final int STEPS_MAX = 32;

    /** The index that stands for {@code [*]}. */
    static final int EACH = -1;

    private final Map<String, FieldPath> members = new HashMap<>();
    private final Map<Integer, FieldPath> elements = new HashMap<>();
    private boolean hasWildcard;
    private boolean isNamed;

    /** Adds a path to this root, and returns its last node. */
    FieldPath add(String path) {
        boolean isRooted = path.equals("$") || path.startsWith("$.") || path.startsWith("$[");
        Matcher step = STEP.matcher(isRooted ? path.substring(1) : "." + path);
        FieldPath node = this;
        while (step.find()) {
            FieldPath child = node.addChild(step);
            child.hasWildcard = node.hasWildcard || "*".equals(step.group("index"));
            node = child;
        }
        node.isNamed = true;
        return node;
    }

    private FieldPath addChild(Matcher step) {
        String index = step.group("index");
        if (index != null) {
            return elements.computeIfAbsent(index.equals("*") ? EACH : Integer.parseInt(index), _ -> new FieldPath());
        }
        String quoted = step.group("quoted");
        return members.computeIfAbsent(
                quoted == null ? step.group("plain") : quoted.replace("\"\"", "\""), _ -> new FieldPath());
    }

    /** Returns the child for a member of an object, or null. */
    FieldPath member(String name) {
        return members.get(name);
    }

    /** Returns the child for an element of an array, or null. */
    FieldPath element(int index) {
        return elements.get(index);
    }

    /** Returns whether the path contains {@code [*]}, and so can have several values. */
    boolean hasWildcard() {
        return hasWildcard;
    }

    /** Returns whether the filter needs this node's own value. */
    boolean isNamed() {
        return isNamed;
    }
}
