package io.mq.system.console;

import io.mq.testkit.process.Login;
import io.mq.testkit.process.ServerOptions;
import io.mq.testkit.process.ServerProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.openqa.selenium.chrome.ChromeDriver;

/**
 * Measures how fast the console's first page loads, and how much CPU and heap an open console costs the node. The node
 * runs with the production JVM options. This test runs only when selected by name; see docs/how-to/use-the-console.md.
 */
class ConsoleFigures {

    private static final int TOPICS = Integer.getInteger("mq.figures.topics", 10);
    private static final int GROUPS = Integer.getInteger("mq.figures.groups", 4);
    private static final Duration WATCHED = Duration.ofSeconds(Integer.getInteger("mq.figures.seconds", 30));
    private static final int LOADS = 7;

    /** The number of threads that create the test data. Concurrent requests are faster, because they share fsyncs. */
    private static final int FILLERS = 16;

    @Test
    void measure(@TempDir Path directory) throws Exception {
        ChromeDriver driver = Chromium.start();
        try (ServerProcess server =
                ServerProcess.start(ServerOptions.in(directory).asShipped())) {
            fill(new Api(server.httpUrl(), Login.NONE));
            ScreenProfile.WIDE_LIGHT.applyTo(driver);
            driver.executeCdpCommand(
                    "Page.addScriptToEvaluateOnNewDocument", Map.of("source", Browser.resource("timing.js")));
            System.out.printf("%d topics, %d groups%n", TOPICS, GROUPS);
            printCost("no console yet", server);
            printLoads("node's first", driver, server, 1, false);
            printLoads("empty cache", driver, server, LOADS, false);
            printLoads("cached", driver, server, LOADS, true);
            printCost("console open", server);
            driver.get("about:blank");
            printCost("console closed", server);
        } finally {
            driver.quit();
        }
    }

    /** Creates the topics and groups. Each group has unread messages in one topic. */
    private static void fill(Api api) {
        inParallel(TOPICS, i -> api.createTopic("topic-" + i));
        inParallel(GROUPS, i -> {
            api.publish("topic-" + i % TOPICS, "message");
            api.commit("topic-" + i % TOPICS, "group-" + i, 0);
        });
    }

    private static void inParallel(int times, IntConsumer step) {
        ExecutorService threads = Executors.newFixedThreadPool(FILLERS);
        List<CompletableFuture<Void>> steps = IntStream.range(0, times)
                .mapToObj(i -> CompletableFuture.runAsync(() -> step.accept(i), threads))
                .toList();
        threads.shutdown();
        steps.forEach(CompletableFuture::join);
    }

    private static void printLoads(String name, ChromeDriver driver, ServerProcess server, int times, boolean cached) {
        List<Map<?, ?>> loads = new ArrayList<>();
        while (loads.size() < times) {
            driver.get("about:blank");
            if (!cached) {
                driver.executeCdpCommand("Network.clearBrowserCache", Map.of());
            }
            driver.get(server.httpUrl());
            loads.add((Map<?, ?>) driver.executeScript("return timing"));
        }
        System.out.printf(
                "%-15s first paint %.0f ms, usable %.0f ms, with charts %.0f ms, %.0f kB (median of %d)%n",
                name,
                median(loads, "paint"),
                median(loads, "usable"),
                median(loads, "charts"),
                median(loads, "kilobytes"),
                times);
    }

    private static double median(List<Map<?, ?>> loads, String metric) {
        return loads.stream()
                .mapToDouble(load -> ((Number) load.get(metric)).doubleValue())
                .sorted()
                .toArray()[loads.size() / 2];
    }

    private static void printCost(String name, ServerProcess server) throws IOException, InterruptedException {
        long heapBytes = server.liveHeapBytes();
        Duration before = cpuOf(server);
        Thread.sleep(WATCHED);
        double share = (double) cpuOf(server).minus(before).toMillis() / WATCHED.toMillis();
        System.out.printf("%-15s %.2f %% of a core, %.1f MiB of live heap%n", name, 100 * share, heapBytes / 0x1p20);
    }

    private static Duration cpuOf(ServerProcess server) {
        return ProcessHandle.of(server.pid())
                .flatMap(process -> process.info().totalCpuDuration())
                .orElseThrow();
    }
}
