package io.mq.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.github.luben.zstd.Zstd;
import com.google.common.base.Preconditions;
import com.google.common.util.concurrent.internal.InternalFutures;
import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.mq.batch.Compression;
import io.mq.proto.PublishRequest;
import io.mq.shaded.io.grpc.ManagedChannel;
import io.netty.channel.epoll.Epoll;
import java.lang.ref.WeakReference;
import java.net.URL;
import java.net.URLClassLoader;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.Stream;
import net.jpountz.lz4.LZ4Factory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs the client as a container would: in its own class loader, on threads that outlive that loader. */
@Tag("slow")
class ClassLoaderTest extends WithRealBroker {

    @Test
    void clientNeedsNoOtherGrpcAndLeavesItsClassLoaderCollectable() throws Exception {
        ExecutorService container = Executors.newSingleThreadExecutor();
        try {
            // Start the thread first, so that it inherits nothing from the application.
            container.submit(() -> {}).get();

            WeakReference<ClassLoader> loader = deployAndUndeploy(container);

            await().pollInterval(Duration.ofMillis(500))
                    .atMost(Duration.ofSeconds(30))
                    .until(() -> {
                        System.gc();
                        return loader.refersTo(null);
                    });
        } finally {
            container.shutdownNow();
        }
    }

    private WeakReference<ClassLoader> deployAndUndeploy(Executor container) throws Exception {
        URL[] jars = Stream.of(
                        IsolatedApplication.class,
                        MqClient.class,
                        Compression.class,
                        PublishRequest.class,
                        ManagedChannel.class,
                        Status.class,
                        ByteString.class,
                        Preconditions.class,
                        InternalFutures.class,
                        Zstd.class,
                        LZ4Factory.class)
                .map(type -> type.getProtectionDomain().getCodeSource().getLocation())
                .toArray(URL[]::new);
        ClassLoader before = Thread.currentThread().getContextClassLoader();
        try (URLClassLoader loader = new URLClassLoader(jars, ClassLoader.getPlatformClassLoader())) {
            Thread.currentThread().setContextClassLoader(loader);
            Object results = loader.loadClass(IsolatedApplication.class.getName())
                    .getMethod("run", int.class, Executor.class)
                    .invoke(null, broker.port(), container);
            Thread.currentThread().setContextClassLoader(before);
            assertThat(results).isEqualTo(List.of("a", "a", "NOT_FOUND", Epoll.isAvailable()));
            return new WeakReference<>(loader);
        } finally {
            Thread.currentThread().setContextClassLoader(before);
        }
    }
}
