package io.mq.system.libraries;

import io.mq.system.cli.CliJar;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * The workers that the lease rules apply to. Each prints {@code started OFFSET} and {@code ended OFFSET} for every run
 * of its handler. A job's text is one of:
 *
 * <ul>
 *   <li>a number of seconds to sleep
 *   <li>{@code reject}
 *   <li>{@code hold}, which waits for {@link Driver#proceed}
 *   <li>{@code watch}, which also returns normally once the lease is lost
 *   <li>{@code hang}, which also ends on the language's means of cancellation
 *   <li>{@code ignore}, which is like {@code hold}, but survives all cancellation except SIGKILL
 * </ul>
 */
enum WorkerKind {
    PYTHON_BLOCKING,
    PYTHON_ASYNCIO,
    NODE,
    JAVA,
    EXEC;

    List<String> command(Path installed, String httpUrl, String grpcAddress, String queue, int concurrency)
            throws IOException {
        String handlers = Integer.toString(concurrency);
        return switch (this) {
            case PYTHON_BLOCKING ->
                List.of(Library.PYTHON, installed + "/worker.py", "blocking", grpcAddress, queue, handlers);
            case PYTHON_ASYNCIO ->
                List.of(Library.PYTHON, installed + "/worker.py", "asyncio", grpcAddress, queue, handlers);
            case NODE -> List.of("node", installed + "/worker.mjs", grpcAddress, queue, handlers);
            case JAVA -> CliJar.mainClass(JavaWorker.class, grpcAddress, queue, handlers);
            case EXEC ->
                List.of(
                        "sh",
                        "-c",
                        "exec " + CliJar.command(),
                        "mq",
                        "consume",
                        queue,
                        "--queue=" + queue,
                        "--server=" + httpUrl,
                        "--grpc=" + grpcAddress,
                        "--concurrency=" + handlers,
                        "--exec=. '%s/testing/client-libraries/worker.sh'".formatted(Library.CHECKOUT));
        };
    }
}
