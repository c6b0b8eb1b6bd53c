package io.mq.system.libraries;

import io.mq.client.LeasedMessage;
import io.mq.client.MqClient;
import io.mq.client.SettleException;
import io.mq.client.WorkerConfig;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** The main class of {@link WorkerKind#JAVA}. */
final class JavaWorker {

    private JavaWorker() {}

    /** @param arguments the address, the queue and the concurrency */
    public static void main(String[] arguments) {
        WorkerConfig config = WorkerConfig.group(arguments[1], arguments[1])
                .concurrency(Integer.parseInt(arguments[2]))
                .build();
        try (MqClient client = MqClient.forAddresses(List.of(arguments[0])).build()) {
            client.worker(config, JavaWorker::handle).ended().join();
        }
    }

    private static void handle(LeasedMessage job) throws InterruptedException {
        String text = job.payloadText();
        System.out.println("started " + job.offset());
        try {
            switch (text) {
                case "reject" -> throw SettleException.reject("malformed");
                case "hold", "hang", "watch" -> {
                    while (Files.notExists(Path.of("proceed")) && !(text.equals("watch") && job.isLeaseLost())) {
                        Thread.sleep(100);
                    }
                }
                case "ignore" -> {
                    while (Files.notExists(Path.of("proceed"))) {
                        Thread.interrupted();
                        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(100));
                    }
                }
                default -> TimeUnit.SECONDS.sleep(Long.parseLong(text));
            }
        } finally {
            System.out.println("ended " + job.offset());
        }
    }
}
