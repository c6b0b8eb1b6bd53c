package io.mq.embedded.internal;

import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.MalformedURLException;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.URL;
import java.net.URLConnection;
import java.net.URLStreamHandler;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Enumeration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.zip.ZipFile;

/**
 * Loads the broker from the jars that are nested in mq-embedded's jar. It sees none of the application's libraries.
 * All brokers of a JVM share one instance, because loading classes takes most of the first start.
 */
public final class BrokerClassLoader extends ClassLoader {

    private static final String LIBRARIES = "/META-INF/mq-embedded/";
    private static final String NODE_PACKAGE = "io.mq.embedded.internal.node.";

    private static BrokerClassLoader instance;

    static {
        registerAsParallelCapable();
    }

    private final List<JarFile> jars;

    private BrokerClassLoader(List<JarFile> jars) {
        super("mq-embedded", getPlatformClassLoader());
        this.jars = jars;
        // Test runners enable assertions, but a server runs without those of its libraries.
        clearAssertionStatus();
    }

    private static synchronized BrokerClassLoader instance() throws IOException {
        if (instance == null) {
            List<JarFile> jars = new ArrayList<>();
            try (InputStream index = bundled(LIBRARIES + "classpath")) {
                for (String name : new String(index.readAllBytes(), StandardCharsets.UTF_8).split(":")) {
                    jars.add(unpack(name));
                }
            }
            instance = new BrokerClassLoader(jars);
        }
        return instance;
    }

    private static InputStream bundled(String path) throws IOException {
        InputStream in = BrokerClassLoader.class.getResourceAsStream(path);
        if (in == null) {
            throw new FileNotFoundException(path + " is missing; use the unchanged jar that './mq package' builds");
        }
        return in;
    }

    /** The JDK opens only jars that are files. The copy is deleted once it is open, so even a killed JVM leaves none. */
    private static JarFile unpack(String name) throws IOException {
        Path copy = createTemporaryFile();
        try (InputStream in = bundled(LIBRARIES + name);
                OutputStream out = Files.newOutputStream(copy)) {
            in.transferTo(out);
        } catch (IOException e) {
            Files.delete(copy);
            throw e;
        }
        return new JarFile(copy.toFile(), false, ZipFile.OPEN_READ | ZipFile.OPEN_DELETE, Runtime.version());
    }

    private static Path createTemporaryFile() throws IOException {
        try {
            return Files.createTempFile("mq-embedded-", ".jar");
        } catch (IOException e) {
            throw new IOException(
                    "cannot create %s; set java.io.tmpdir to a writable directory".formatted(e.getMessage()), e);
        }
    }

    public static Node newNode() {
        return call(
                "load",
                () -> instance()
                        .loadClass(NODE_PACKAGE + "EmbeddedNode")
                        .asSubclass(Node.class)
                        .getConstructor()
                        .newInstance());
    }

    /**
     * Runs the broker's code on a new thread, and waits for it even if the caller is interrupted. On the caller's
     * thread, libraries would find the application's service providers, and an interrupt would close the broker's files.
     *
     * @param action what the task does to the broker, such as "start"
     * @throws IllegalStateException if the task fails
     */
    public static <T> T call(String action, Callable<T> task) {
        FutureTask<T> result = new FutureTask<>(() -> {
            Thread.currentThread().setContextClassLoader(instance());
            return task.call();
        });
        Thread thread = new Thread(null, result, "mq-embedded", 0, false);
        thread.start();
        boolean wasInterrupted = false;
        try {
            while (true) {
                try {
                    thread.join();
                    return result.get();
                } catch (InterruptedException e) {
                    wasInterrupted = true;
                }
            }
        } catch (ExecutionException e) {
            Throwable cause = e.getCause();
            String text = cause instanceof RuntimeException ? cause.getMessage() : cause.toString();
            throw new IllegalStateException("cannot %s the embedded broker: %s".formatted(action, text), cause);
        } finally {
            if (wasInterrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /** Asks the parent last. It would return the application's classes if they are on the module or boot class path. */
    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        if (name.equals(Node.class.getName())) {
            return Node.class;
        }
        synchronized (getClassLoadingLock(name)) {
            Class<?> loaded = findLoadedClass(name);
            if (loaded != null) {
                return loaded;
            }
            try (InputStream in = openClass(name)) {
                if (in == null) {
                    return loadFromJdk(name);
                }
                byte[] bytes = in.readAllBytes();
                return defineClass(name, bytes, 0, bytes.length);
            } catch (IOException e) {
                throw new ClassNotFoundException(name, e);
            }
        }
    }

    /** The parent also finds the application's modules, where gRPC and Netty would detect their optional plugins. */
    @SuppressWarnings("ReferenceEquality") // A class loader is an identity.
    private Class<?> loadFromJdk(String name) throws ClassNotFoundException {
        Class<?> found = getParent().loadClass(name);
        if (found.getClassLoader() != null && found.getClassLoader() != getParent()) {
            throw new ClassNotFoundException(name);
        }
        return found;
    }

    private InputStream openClass(String name) throws IOException {
        String path = name.replace('.', '/') + ".class";
        if (name.startsWith(NODE_PACKAGE)) {
            return bundled("/" + path);
        }
        for (JarFile jar : jars) {
            JarEntry entry = jar.getJarEntry(path);
            if (entry != null) {
                return jar.getInputStream(entry);
            }
        }
        return null;
    }

    @Override
    public URL getResource(String name) {
        Enumeration<URL> all = getResources(name);
        return all.hasMoreElements() ? all.nextElement() : null;
    }

    @Override
    public Enumeration<URL> getResources(String name) {
        List<URL> found = new ArrayList<>();
        for (JarFile jar : jars) {
            JarEntry entry = jar.getJarEntry(name);
            if (entry != null) {
                found.add(urlOf(jar, entry));
            }
        }
        return Collections.enumeration(found);
    }

    private static URL urlOf(JarFile jar, JarEntry entry) {
        URLStreamHandler handler = new URLStreamHandler() {
            @Override
            protected URLConnection openConnection(URL location) {
                return new URLConnection(location) {
                    @Override
                    public void connect() {}

                    @Override
                    public InputStream getInputStream() throws IOException {
                        return jar.getInputStream(entry);
                    }
                };
            }
        };
        try {
            URI location = new URI("mq-embedded", jar.getName() + "!/" + entry.getName(), null);
            return URL.of(location, handler);
        } catch (MalformedURLException | URISyntaxException e) {
            throw new IllegalArgumentException(e);
        }
    }
}
