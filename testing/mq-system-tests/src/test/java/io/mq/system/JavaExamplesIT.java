package io.mq.system;

import static io.mq.system.RecordingCall.soon;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.mq.client.Admin;
import io.mq.client.DeliveryState;
import io.mq.client.Message;
import io.mq.client.MqClient;
import io.mq.client.Producer;
import io.mq.client.QueueAdmin;
import java.io.ByteArrayOutputStream;
import java.net.URI;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.regex.Pattern;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Compiles the code blocks of the Java client's how-to page, and runs them in the page's order. */
@ExtendWith(SharedServer.class)
class JavaExamplesIT {

    private static final Path PAGE = Path.of("../../docs/how-to/use-the-java-client.md");
    private static final Pattern BLOCK = Pattern.compile("```java\n(.*?)```", Pattern.DOTALL);

    /**
     * The class into which each example is inserted. It declares the variables that examples assume to exist. An
     * example may shadow them with its own variables.
     */
    private static final String TEMPLATE = """
            import io.mq.batch.Compression;
            import io.mq.client.*;
            import java.nio.file.*;
            import java.time.*;
            import java.util.*;
            import java.util.concurrent.*;

            public record Example(MqClient client, Admin admin, Producer producer, Queue<String> printed)
                    implements Callable<Void> {
                static String password = "";

                void send(String to, String text) {
                    printed.add(to + ": " + text);
                }

                public Void call() throws Exception {
                    BODY
                    return null;
                }
            }
            """;

    private final Queue<String> blocks = new ArrayDeque<>();
    private final Queue<String> printed = new ConcurrentLinkedQueue<>();
    private final ExecutorService background = Executors.newCachedThreadPool();
    private int port;

    @TempDir
    Path directory;

    @Test
    void examplesCompileAndBehaveAsDocumented() throws Exception {
        BLOCK.matcher(Files.readString(PAGE)).results().forEach(block -> blocks.add(block.group(1)));
        port = URI.create("//" + SharedServer.running().grpcAddress()).getPort();

        try (MqClient client = MqClient.forAddress("127.0.0.1", port).build()) {
            publishAndConsume(client);
            workAndRedrive(client);
            // This example is compiled but not run, because the shared node has no TLS.
            assertThat(compileNext(".tls(", client, null)).isNotNull();
        } finally {
            background.shutdownNow();
        }

        assertThat(blocks).as("untested examples").isEmpty();
    }

    private void publishAndConsume(MqClient client) throws Exception {
        compileNext(".send(", client, null).call();
        compileNext(".flush(", client, null).call();
        assertThat(printed).containsExactly("stored at 0");

        try (Producer orders = client.producer("orders")) {
            compileNext(".schedule(", client, orders).call();
            compileNext(".poll(", client, orders).call();
            assertThat(printed).anyMatch(line -> line.contains("@0: order"));

            Future<?> listener = background.submit(compileNext(".listen(", client, orders));
            orders.send(Message.of("last order")).join();
            awaitPrinted("last order", listener);
        }
    }

    private void workAndRedrive(MqClient client) throws Exception {
        Admin admin = client.admin();
        admin.createTopic("mails", 1).join();
        try (Producer mails = client.producer("mails")) {
            mails.send(Message.of("hello").withHeader("to", "alice")).join();
            mails.send(Message.of("unaddressed")).join();
        }

        Future<?> worker = background.submit(compileNext(".worker(", client, null));
        awaitPrinted("alice: hello", worker);
        QueueAdmin queue = admin.queue("mails", "senders");
        soon().until(() -> !queue.search(DeliveryState.DEAD, "no address", "")
                .join()
                .items()
                .isEmpty());

        compileNext(".forTest(", client, null).call();
        assertThat(printed).contains("ann@example.com: Hello");

        compileNext(".redriveAll(", client, null).call();
        awaitPrinted("postmaster: unaddressed", worker);
    }

    private void awaitPrinted(String line, Future<?> example) throws Exception {
        soon().until(() -> printed.contains(line) || example.isDone());
        if (example.isDone()) {
            example.get();
            throw new AssertionError("the example returned, but must keep the program running");
        }
    }

    /**
     * Compiles the page's next code block, which must contain the text {@code expectedCall}.
     *
     * @param producer the producer that the example uses, or null if it needs none
     */
    private Callable<?> compileNext(String expectedCall, MqClient client, Producer producer) throws Exception {
        String body = blocks.remove()
                .replaceAll("forAddress\\(\"[^\"]+\", \\d+\\)", "forAddress(\"127.0.0.1\", " + port + ")")
                .replace("System.out.println", "printed.add");
        assertThat(body).contains(expectedCall);
        Path source = Files.writeString(directory.resolve("Example.java"), TEMPLATE.replace("BODY", body));
        ByteArrayOutputStream errors = new ByteArrayOutputStream();
        int status = ToolProvider.getSystemJavaCompiler()
                .run(null, null, errors, "-proc:none", "-cp", System.getProperty("java.class.path"), source.toString());
        assertThat(status).as("%s", errors.toString(UTF_8)).isZero();

        URL[] classPath = {directory.toUri().toURL()};
        try (URLClassLoader loader = new URLClassLoader(classPath, MqClient.class.getClassLoader())) {
            return (Callable<?>) loader.loadClass("Example")
                    .getConstructors()[0]
                    .newInstance(client, client.admin(), producer, printed);
        }
    }
}
