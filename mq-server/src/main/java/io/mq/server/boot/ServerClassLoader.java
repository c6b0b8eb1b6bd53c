package io.mq.server.boot;

import fish.payara.micro.boot.loader.ExplodedURLClassloader;
import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Enumeration;
import java.util.List;
import java.util.jar.JarEntry;
import java.util.jar.Manifest;

/**
 * A class loader for Payara that finds classes through a {@link JarIndex}. This speeds up the start, because Payara's
 * own loader searches about 300 jars in turn for each of 15,000 classes.
 */
final class ServerClassLoader extends ExplodedURLClassloader {

    /**
     * Name prefixes of the Payara modules that mq does not use. Their service files are hidden, so that they do not
     * initialize during deployment. Their classes stay loadable, because other modules refer to them.
     */
    private static final List<String> DORMANT_MODULES = List.of(
            "agentic-ai-core",
            "data-core",
            "gf-jms-injection",
            "hibernate-validator-cdi",
            "jakarta.faces",
            "jersey-bean-validation",
            "jersey-media-jaxb",
            "jersey-media-json-jackson",
            "jersey-media-multipart",
            "krazo-",
            "microprofile-openapi",
            "payara-jbatch",
            "payara-jsr107",
            "payara-micro-cdi",
            "security-connector-o",
            "tyrus-",
            "wasp",
            "web-sse");

    /** The directory of {@link java.util.ServiceLoader} provider files. */
    private static final String SERVICES = "META-INF/services/";

    private final JarIndex modules;
    private final boolean isMqAlone;

    private ServerClassLoader(Path directory, boolean isMqAlone) throws IOException {
        super(directory.toFile());
        this.modules = JarIndex.of(List.of(getURLs()));
        this.isMqAlone = isMqAlone;
    }

    /**
     * Unpacks the application server's modules into a directory.
     *
     * @param isMqAlone false if other applications will be deployed, which may need any module
     */
    static ServerClassLoader unpack(Path directory, boolean isMqAlone) throws IOException {
        return new ServerClassLoader(directory, isMqAlone);
    }

    @Override
    protected Class<?> findClass(String name) throws ClassNotFoundException {
        String path = name.replace('.', '/') + ".class";
        JarIndex.Found found = modules.find(path).orElseThrow(() -> new ClassNotFoundException(name));
        try {
            definePackageOf(name, found);
            return define(name, found);
        } catch (IOException e) {
            throw new ClassNotFoundException(name, e);
        }
    }

    /** Defines the package from the jar's manifest, because libraries read their version from the package. */
    private void definePackageOf(String className, JarIndex.Found found) throws IOException {
        String name = className.substring(0, Math.max(0, className.lastIndexOf('.')));
        if (getDefinedPackage(name) != null) {
            return;
        }
        Manifest manifest = found.jar().getManifest();
        if (manifest != null) {
            definePackage(name, manifest, found.source().getLocation());
        }
    }

    private Class<?> define(String name, JarIndex.Found found) throws IOException {
        JarEntry entry = found.entry();
        try (InputStream in = found.jar().getInputStream(entry)) {
            byte[] bytes = in.readNBytes(Math.toIntExact(entry.getSize()));
            return defineClass(name, bytes, 0, bytes.length, found.source());
        }
    }

    /**
     * Consults the jar index first, so that a lookup of a missing resource is fast. Such lookups are the majority,
     * because the application's class loaders ask this loader before searching their own jars.
     */
    @Override
    public URL findResource(String name) {
        // Payara installs its JDBC adapters only if it finds them. They are not in a jar, and mq does not need them.
        boolean isAdapter = !isMqAlone && name.endsWith(".rar");
        return !isAdapter && modules.find(name).isEmpty() ? null : super.findResource(name);
    }

    @Override
    public Enumeration<URL> findResources(String name) throws IOException {
        List<URL> found = Collections.list(super.findResources(name));
        if (isMqAlone && name.startsWith(SERVICES)) {
            found.removeIf(ServerClassLoader::isDormant);
        }
        return Collections.enumeration(found);
    }

    private static boolean isDormant(URL resource) {
        String path = resource.getPath();
        String jar = path.substring(0, path.lastIndexOf("!/"));
        String module = jar.substring(jar.lastIndexOf('/') + 1);
        return DORMANT_MODULES.stream().anyMatch(module::startsWith);
    }
}
