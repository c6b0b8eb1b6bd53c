package io.mq.ejb.startup;

import io.mq.core.config.ProcessSource;
import java.util.Map;
import java.util.Set;
import org.eclipse.microprofile.config.spi.ConfigSource;

/**
 * Exposes the {@code mq.config} file as a MicroProfile Config source, so that it can also hold application server
 * settings. System properties and environment variables take precedence.
 */
public final class ConfigFileSource implements ConfigSource {

    /** The source's priority: below environment variables (300) and above the application's bundled settings (100). */
    private static final int ORDINAL = 200;

    private final Map<String, String> values = ProcessSource.file();

    @Override
    public Set<String> getPropertyNames() {
        return values.keySet();
    }

    @Override
    public String getValue(String key) {
        return values.get(key);
    }

    @Override
    public String getName() {
        return "mq.config";
    }

    @Override
    public int getOrdinal() {
        return ORDINAL;
    }
}
