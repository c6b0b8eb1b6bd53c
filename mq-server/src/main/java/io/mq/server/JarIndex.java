package io.mq.server;

import java.io.File;
import java.io.IOException;
import java.net.URISyntaxException;
import java.net.URL;
import java.security.CodeSigner;
import java.security.CodeSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.zip.ZipFile;

/** Finds a file in many jars by asking only those that have its folder. The jars stay open. Safe for use by any thread. */
final class JarIndex {

    /** Below which a jar has files for newer versions of Java, in a folder for each. */
    private static final String VERSIONS = "META-INF/versions/";

    /** Each list in the order of the class path. */
    private final Map<String, List<Jar>> jarsByFolder;

    private record Jar(JarFile file, CodeSource source) {}

    record Found(JarFile jar, JarEntry entry, CodeSource source) {}

    private JarIndex(Map<String, List<Jar>> jarsByFolder) {
        this.jarsByFolder = jarsByFolder;
    }

    /** @param classPath of which what is no jar is passed over */
    static JarIndex of(List<URL> classPath) throws IOException {
        Map<String, List<Jar>> jarsByFolder = new HashMap<>();
        for (URL url : classPath) {
            if (url.getPath().endsWith(".jar")) {
                Jar jar = new Jar(open(url), new CodeSource(url, (CodeSigner[]) null));
                for (String folder : folders(jar.file)) {
                    jarsByFolder
                            .computeIfAbsent(folder, none -> new ArrayList<>(1))
                            .add(jar);
                }
            }
        }
        return new JarIndex(jarsByFolder);
    }

    private static JarFile open(URL url) throws IOException {
        try {
            return new JarFile(new File(url.toURI()), false, ZipFile.OPEN_READ, JarFile.runtimeVersion());
        } catch (URISyntaxException e) {
            throw new IOException(url + " names no file", e);
        }
    }

    private static Set<String> folders(JarFile jar) {
        Set<String> folders = new HashSet<>();
        for (var entries = jar.entries(); entries.hasMoreElements(); ) {
            folders.add(folderOf(withoutVersion(entries.nextElement().getName())));
        }
        return folders;
    }

    private static String withoutVersion(String path) {
        return path.startsWith(VERSIONS) ? path.substring(path.indexOf('/', VERSIONS.length()) + 1) : path;
    }

    private static String folderOf(String path) {
        return path.substring(0, Math.max(0, path.lastIndexOf('/')));
    }

    /** The first that has this path, in the version for this Java. */
    Optional<Found> find(String path) {
        for (Jar jar : jarsByFolder.getOrDefault(folderOf(path), List.of())) {
            JarEntry entry = jar.file.getJarEntry(path);
            if (entry != null) {
                return Optional.of(new Found(jar.file, entry, jar.source));
            }
        }
        return Optional.empty();
    }
}
