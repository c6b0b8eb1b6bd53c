package io.mq.server.boot;

import java.io.IOException;
import java.net.URI;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.ZipFile;

/** Makes the HTTP listener respond with 503. The handler is in the web module, because the launcher cannot see Grizzly. */
final class StartupResponses {

    private static final String WEB_MODULE = "mq-web.war";
    private static final String HANDLER = "io.mq.web.grizzly.StartupHttpHandler";

    private StartupResponses() {}

    /** Installs the handler, and returns the action that removes it. */
    static Runnable install(Path ear, ClassLoader server) throws IOException {
        Path war = ear.resolveSibling(WEB_MODULE);
        try (ZipFile archive = new ZipFile(ear.toFile())) {
            Files.copy(archive.getInputStream(archive.getEntry(WEB_MODULE)), war);
        }
        URL classes = URI.create("jar:" + war.toUri().toString().replace("!", "%21") + "!/WEB-INF/classes/")
                .toURL();
        try (URLClassLoader loader = new URLClassLoader(new URL[] {classes}, server)) {
            return (Runnable) loader.loadClass(HANDLER).getMethod("install").invoke(null);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("cannot install " + HANDLER, e);
        } finally {
            Files.delete(war);
        }
    }
}
