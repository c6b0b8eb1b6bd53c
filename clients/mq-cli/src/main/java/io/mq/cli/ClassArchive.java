package io.mq.cli;

import io.mq.cli.shell.PrivateFiles;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Builds the class data sharing (CDS) archive that halves a command's startup time. The launcher runs this class. */
public final class ClassArchive {

    /** The timeout for each child JVM that is started to build the archive. Each takes seconds on an idle machine. */
    private static final long STEP_SECONDS_MAX = 120;

    private ClassArchive() {}

    /** Writes the archive to the path given as the first argument. */
    public static void main(String[] arguments) throws InterruptedException {
        try {
            make(Path.of(arguments[0]).toAbsolutePath());
        } catch (IOException e) {
            System.err.println("mq: commands start more slowly without a class archive: " + e);
            System.exit(1);
        }
    }

    /**
     * Builds a static archive, because a dynamic archive omits classes with old bytecode versions, such as picocli's.
     */
    private static void make(Path archive) throws IOException, InterruptedException {
        if (!Files.isDirectory(archive.getParent())) {
            Files.createDirectories(archive.getParent());
        }
        Path work = Files.createTempDirectory(archive.getParent(), "mq-archive");
        try {
            Path classes = work.resolve("classes.txt");
            Path made = work.resolve("classes.jsa");
            java("-Xshare:off", "-XX:DumpLoadedClassList=" + classes, ClassArchiveTraining.class.getName());
            java("-Xshare:dump", "-XX:SharedClassListFile=" + classes, "-XX:SharedArchiveFile=" + made);
            PrivateFiles.rename(made, archive);
        } finally {
            PrivateFiles.deleteTree(work);
        }
    }

    private static void java(String... arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path")));
        command.addAll(List.of(arguments));
        Process process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(Redirect.DISCARD)
                .start();
        if (!process.waitFor(STEP_SECONDS_MAX, TimeUnit.SECONDS) || process.exitValue() != 0) {
            process.destroyForcibly();
            throw new IOException(String.join(" ", command) + " failed");
        }
    }
}
