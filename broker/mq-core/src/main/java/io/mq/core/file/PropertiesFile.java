package io.mq.core.file;

import java.io.IOException;
import java.io.StringReader;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Properties;

/** Reads small UTF-8 properties files from a {@link Disk}. */
public final class PropertiesFile {

    private PropertiesFile() {}

    /** Reads the whole file. Throws {@link IllegalArgumentException} if the content is malformed. */
    public static Properties read(Disk disk, Path path) throws IOException {
        Properties properties = new Properties();
        try (DiskFile file = disk.open(path)) {
            ByteBuffer content = ByteBuffer.allocate(Math.toIntExact(file.size()));
            file.readFully(content, 0);
            properties.load(new StringReader(
                    StandardCharsets.UTF_8.decode(content.flip()).toString()));
        }
        return properties;
    }
}
