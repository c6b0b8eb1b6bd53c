package io.mq.system;

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.Deflater;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.jboss.shrinkwrap.api.Archive;
import org.jboss.shrinkwrap.api.Node;

/**
 * Writes ShrinkWrap's archives without compression, which would take seconds for the EAR. ShrinkWrap's own
 * {@code ZipStoredExporter} builds a nested archive twice, and fails if the timestamps in the two copies differ.
 */
public final class Archives {

    private Archives() {}

    public static void write(Archive<?> archive, Path file) throws IOException {
        try (ZipOutputStream out = new ZipOutputStream(new BufferedOutputStream(Files.newOutputStream(file)))) {
            out.setLevel(Deflater.NO_COMPRESSION);
            for (Node node : archive.getContent().values()) {
                String name = node.getPath().get().substring(1);
                boolean isFile = node.getAsset() != null;
                out.putNextEntry(new ZipEntry(isFile ? name : name + "/"));
                if (isFile) {
                    try (InputStream in = node.getAsset().openStream()) {
                        in.transferTo(out);
                    }
                }
            }
        }
    }
}
