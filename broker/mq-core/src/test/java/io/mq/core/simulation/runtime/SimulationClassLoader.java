package io.mq.core.simulation.runtime;

import java.io.IOException;
import java.io.InputStream;
import org.objectweb.asm.ClassReader;

/** Loads its own copy of {@code io.mq.core}, rewritten by {@link ClassRewriter}. Other tests see the original. */
public final class SimulationClassLoader extends ClassLoader {
    public SimulationClassLoader() {
        super(SimulationClassLoader.class.getClassLoader());
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        if (!name.startsWith("io.mq.core.") || name.startsWith(getClass().getPackageName())) {
            return super.loadClass(name, resolve);
        }
        synchronized (getClassLoadingLock(name)) {
            Class<?> loaded = findLoadedClass(name);
            return loaded == null ? findClass(name) : loaded;
        }
    }

    @Override
    protected Class<?> findClass(String name) throws ClassNotFoundException {
        try (InputStream original = getResourceAsStream(name.replace('.', '/') + ".class")) {
            byte[] rewritten = ClassRewriter.rewrite(new ClassReader(original));
            return defineClass(name, rewritten, 0, rewritten.length);
        } catch (IOException e) {
            throw new ClassNotFoundException(name, e);
        }
    }
}
