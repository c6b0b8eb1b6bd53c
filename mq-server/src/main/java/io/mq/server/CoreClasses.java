package io.mq.server;

import java.io.Closeable;
import java.io.IOException;
import java.io.OutputStream;
import java.net.URI;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;

/**
 * Loads mq-core in a temporary class loader, for code that runs without the application server. On the launcher's own
 * class path, these classes would shadow the copies in the deployed application.
 */
final class CoreClasses implements Closeable {

    /** The location of the core classes in the launcher's jar. */
    private static final String CLASSES = "mq/core/";

    /** Matches the jars in the EAR that contain the checkpoint store and Derby. */
    private static final Pattern STORE_JARS = Pattern.compile("mq-ejb\\.jar|lib/derby\\w*\\.jar");

    private final URLClassLoader loader;

    private CoreClasses(URLClassLoader loader) {
        this.loader = loader;
    }

    static CoreClasses open() throws StartupFailedException {
        return open(List.of());
    }

    /** Loads the core together with the checkpoint store, whose jars are extracted to temporary files. */
    static CoreClasses openWithStore() throws StartupFailedException, IOException {
        List<URL> jars = new ArrayList<>();
        try (ZipInputStream ear = new ZipInputStream(RuntimeDirectory.resource("mq/mq.ear"))) {
            for (ZipEntry entry = ear.getNextEntry(); entry != null; entry = ear.getNextEntry()) {
                if (STORE_JARS.matcher(entry.getName()).matches()) {
                    Path jar = Files.createTempFile("mq-inspect", ".jar");
                    jar.toFile().deleteOnExit();
                    try (OutputStream out = Files.newOutputStream(jar)) {
                        ear.transferTo(out);
                    }
                    jars.add(jar.toUri().toURL());
                }
            }
        }
        return open(jars);
    }

    private static CoreClasses open(List<URL> jars) throws StartupFailedException {
        URL classes = CoreClasses.class.getClassLoader().getResource(CLASSES);
        if (classes == null) {
            throw new StartupFailedException(
                    StartupFailedException.INTERNAL, "this is not the packaged mq server jar; run ./mq server");
        }
        try {
            List<URL> all = new ArrayList<>(jars);
            all.add(URI.create(classes.toString()).toURL());
            return new CoreClasses(new URLClassLoader(all.toArray(URL[]::new)));
        } catch (IOException e) {
            throw new StartupFailedException(StartupFailedException.INTERNAL, "cannot read the launcher's jar: " + e);
        }
    }

    /** Calls a static method by reflection. Its parameters and result must be JDK types. */
    Object call(String className, String method, Object... arguments) throws StartupFailedException {
        Class<?>[] types = new Class<?>[arguments.length];
        for (int i = 0; i < arguments.length; i++) {
            types[i] = arguments[i].getClass();
        }
        try {
            return loader.loadClass(className).getMethod(method, types).invoke(null, arguments);
        } catch (ReflectiveOperationException e) {
            Throwable cause = e.getCause() == null ? e : e.getCause();
            throw new StartupFailedException(StartupFailedException.INTERNAL, className + " failed: " + cause);
        }
    }

    @Override
    public void close() throws IOException {
        loader.close();
    }
}
