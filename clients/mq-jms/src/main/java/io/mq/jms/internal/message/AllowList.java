package io.mq.jms.internal.message;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;

/** The classes that a received {@code ObjectMessage} may deserialize. Immutable. */
public final class AllowList {

    static final AllowList ALL = new AllowList(List.of("*"));

    /** Values and collections. Subpackages such as {@code java.lang.reflect} are not included. */
    private static final Set<String> DEFAULT_PACKAGES = Set.of("java.lang", "java.math", "java.time", "java.util");

    private static final Set<String> DEFAULT_CLASSES = Set.of("java.sql.Date", "java.sql.Time", "java.sql.Timestamp");
    private static final Pattern ENTRY =
            Pattern.compile("\\*|\\p{javaJavaIdentifierStart}[\\p{javaJavaIdentifierPart}.]*");

    private final List<String> entries;

    private AllowList(List<String> entries) {
        this.entries = entries;
    }

    /**
     * Returns the default classes plus those in the list.
     *
     * @param list null, or comma-separated entries: a class with its nested classes, a package with its subpackages, or
     *     {@code *} for all classes
     * @throws IllegalArgumentException if an entry has another form
     */
    public static AllowList parse(String list) {
        List<String> entries = new ArrayList<>();
        for (String item : Objects.requireNonNullElse(list, "").split(",")) {
            if (item.isBlank()) {
                continue;
            }
            String entry = item.strip().replaceFirst("\\.\\*{0,2}$", "");
            if (!ENTRY.matcher(entry).matches()) {
                throw new IllegalArgumentException("allowedClasses has the entry '" + item
                        + "', expected packages, classes or *, separated by commas");
            }
            entries.add(entry);
        }
        return new AllowList(entries);
    }

    boolean allows(Class<?> type) {
        if (type.isArray()) {
            // An array runs no code, and each of its elements is checked when it is read.
            return true;
        }
        String name = type.getName();
        return DEFAULT_PACKAGES.contains(type.getPackageName())
                || DEFAULT_CLASSES.contains(name)
                || entries.stream().anyMatch(entry -> covers(entry, name));
    }

    private static boolean covers(String entry, String name) {
        return entry.equals("*") || name.equals(entry) || name.startsWith(entry + ".") || name.startsWith(entry + "$");
    }
}
