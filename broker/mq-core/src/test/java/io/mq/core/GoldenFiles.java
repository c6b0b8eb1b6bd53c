package io.mq.core;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Properties;

/** Reads the files in {@code golden/}, which pin stored formats. */
public final class GoldenFiles {

    private GoldenFiles() {}

    public static Properties read(String name) {
        try (InputStream in = GoldenFiles.class.getResourceAsStream("/golden/" + name + ".properties")) {
            Properties lines = new Properties();
            lines.load(in);
            return lines;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
