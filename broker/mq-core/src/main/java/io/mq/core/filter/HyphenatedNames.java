package io.mq.core.filter;

import java.util.Optional;

/** The warnings of {@link Ambiguities}. */
public final class HyphenatedNames {

    private HyphenatedNames() {}

    public static Optional<String> warning(String filter) {
        return Ambiguities.warning(filter);
    }

    public static Optional<String> warningForSearch(String filter) {
        return Ambiguities.warningForSearch(filter);
    }
}
