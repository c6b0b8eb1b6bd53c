package io.mq.testkit.cluster;

import io.mq.testkit.process.AtExit;
import io.mq.testkit.process.Programs;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Runs a main class in a new network namespace that has only loopback, so that its traffic cannot leave the machine.
 * This takes a new process, because a JVM cannot move its threads to another namespace.
 */
public final class IsolatedJvm {

    /** Each program execs the next one, so signals reach the JVM. It also gets SIGTERM if its parent is killed. */
    private static final String NEW_NAMESPACE = "setpriv --pdeathsig TERM unshare --net";

    /** The system property that names the network namespace of the parent process. */
    private static final String PARENT_NAMESPACE = "mq.system.parent-namespace";

    /** The time for the shutdown hooks, which kill the nodes and unmount their disks. */
    private static final int STOP_SECONDS_MAX = 60;

    private IsolatedJvm() {}

    static boolean isPossible() {
        return Programs.tryRun(NEW_NAMESPACE + " ip link set lo up");
    }

    /** Returns whether {@link #run} started this JVM. */
    public static boolean isCurrent() throws IOException {
        String parent = System.getProperty(PARENT_NAMESPACE);
        return parent != null && !parent.equals(namespace());
    }

    private static String namespace() throws IOException {
        return Files.readSymbolicLink(Path.of("/proc/self/ns/net")).toString();
    }

    /**
     * Runs a class with this JVM's options, class path and {@code mq.*} properties, and copies its output.
     *
     * @return the exit status
     */
    public static int run(Class<?> main, List<String> arguments) throws IOException, InterruptedException {
        Process process = new ProcessBuilder(command(main, arguments)).start();
        AtExit cleanup = AtExit.run("isolated-jvm-cleanup", () -> stop(process));
        try {
            Thread output = copy(process.getInputStream(), System.out);
            Thread errors = copy(process.getErrorStream(), System.err);
            output.join();
            errors.join();
            return process.waitFor();
        } finally {
            stop(process);
            cleanup.close();
        }
    }

    private static List<String> command(Class<?> main, List<String> arguments) throws IOException {
        List<String> command = new ArrayList<>(List.of(NEW_NAMESPACE.split(" ")));
        command.addAll(List.of("sh", "-c", "ip link set lo up && exec \"$@\"", "sh"));
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(ManagementFactory.getRuntimeMXBean().getInputArguments());
        System.getProperties().stringPropertyNames().stream()
                .filter(name -> name.startsWith("mq."))
                .forEach(name -> command.add("-D%s=%s".formatted(name, System.getProperty(name))));
        command.add("-D%s=%s".formatted(PARENT_NAMESPACE, namespace()));
        command.addAll(List.of("-cp", System.getProperty("java.class.path"), main.getName()));
        command.addAll(arguments);
        return command;
    }

    /** The child cannot inherit the streams, because a test JVM uses its standard output to talk to Maven. */
    private static Thread copy(InputStream from, PrintStream to) {
        Thread thread = new Thread(
                () -> {
                    try (from) {
                        from.transferTo(to);
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    }
                },
                "isolated-jvm-output");
        thread.start();
        return thread;
    }

    private static void stop(Process process) {
        ProcessHandle handle = process.toHandle();
        handle.destroy();
        process.onExit()
                .completeOnTimeout(process, STOP_SECONDS_MAX, TimeUnit.SECONDS)
                .join();
        handle.destroyForcibly();
    }
}
