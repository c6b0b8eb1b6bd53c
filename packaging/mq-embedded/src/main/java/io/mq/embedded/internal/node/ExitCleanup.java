package io.mq.embedded.internal.node;

import io.mq.core.file.Disk;
import io.mq.core.file.NioDisk;
import java.io.File;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;

/**
 * Deletes the temporary directory of a broker that is still open when the JVM exits. Thread-safe.
 *
 * <p>Shutdown hooks run concurrently, and the application's may still need the broker. Only {@link File#deleteOnExit}
 * acts after all of them. It takes single paths and never forgets one, so they are registered only during the shutdown.
 */
final class ExitCleanup implements AutoCloseable {
    private final Path directory;
    private final Thread hook = new Thread(this::onShutdown, "mq-embedded-shutdown");
    private volatile boolean isShuttingDown;

    ExitCleanup(Path directory) {
        this.directory = directory;
        Runtime.getRuntime().addShutdownHook(hook);
    }

    /** Returns the broker's disk, which also registers the files that are created during the shutdown. */
    Disk disk() {
        Disk disk = NioDisk.withoutFsync();
        return (Disk) Proxy.newProxyInstance(
                Disk.class.getClassLoader(), new Class<?>[] {Disk.class}, (proxy, method, arguments) -> {
                    try {
                        return method.invoke(disk, arguments);
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    } finally {
                        for (int i = 0; isShuttingDown && arguments != null && i < arguments.length; i++) {
                            if (arguments[i] instanceof Path path) {
                                register(path);
                            }
                        }
                    }
                });
    }

    private void onShutdown() {
        isShuttingDown = true;
        registerTree(directory.toFile());
    }

    private void registerTree(File file) {
        register(file.toPath());
        File[] children = file.listFiles();
        for (int i = 0; children != null && i < children.length; i++) {
            registerTree(children[i]);
        }
    }

    /** The JVM deletes in reverse order, so a directory must be registered before its content. */
    private void register(Path path) {
        if (path != null && path.startsWith(directory)) {
            register(path.getParent());
            try {
                path.toFile().deleteOnExit();
            } catch (IllegalStateException e) {
                // The JVM is already deleting the files.
            }
        }
    }

    @Override
    public void close() {
        try {
            Runtime.getRuntime().removeShutdownHook(hook);
        } catch (IllegalStateException e) {
            // The JVM is already shutting down.
        }
    }
}
