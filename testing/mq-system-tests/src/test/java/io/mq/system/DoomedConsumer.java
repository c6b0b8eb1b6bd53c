package io.mq.system;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;

/** A process that takes one message of a queue group, prints the attempt number, and waits to be killed. */
final class DoomedConsumer {

    private DoomedConsumer() {}

    /** Starts the process, kills it once it holds a message, and returns that delivery's attempt number. */
    static int killAtDelivery(String address, TestQueue queue) throws IOException {
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-XX:+UseSerialGC",
                        "-XX:+UnlockDiagnosticVMOptions",
                        "-XX:-BytecodeVerificationRemote",
                        "-cp",
                        System.getProperty("java.class.path"),
                        DoomedConsumer.class.getName(),
                        address,
                        queue.topic(),
                        queue.group())
                .start();
        try {
            String line = process.inputReader(StandardCharsets.UTF_8).readLine();
            if (line == null) {
                throw new AssertionError(new String(process.getErrorStream().readAllBytes(), StandardCharsets.UTF_8));
            }
            return Integer.parseInt(line);
        } finally {
            process.destroyForcibly().onExit().join();
        }
    }

    public static void main(String[] args) {
        TestClient client = new TestClient(args[0]);
        var stream = new TestQueue(() -> client, args[1], args[2]).consume(1);
        System.out.println(TestQueue.leased(stream, 1).get(0).getDeliveryAttempt());
        stream.awaitEnd();
    }
}
