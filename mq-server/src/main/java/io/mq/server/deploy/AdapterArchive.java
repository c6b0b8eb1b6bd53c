package io.mq.server.deploy;

import java.io.IOException;
import java.nio.file.Path;
import java.util.zip.ZipFile;

/**
 * A RAR that runs beside the broker.
 *
 * @param name the name in Payara, by which beans and pools refer to the resource adapter
 */
public record AdapterArchive(Path file, String name) {

    static AdapterArchive read(Path file) throws IOException {
        try (ZipFile rar = new ZipFile(file.toFile())) {
            return new AdapterArchive(
                    file, Descriptors.applicationName(Descriptors.moduleName(rar, "META-INF/ra.xml")));
        }
    }
}
