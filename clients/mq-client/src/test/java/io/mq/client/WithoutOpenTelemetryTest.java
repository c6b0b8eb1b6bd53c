package io.mq.client;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption.DoNotIncludeTests;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Runs the client in a class loader that cannot see the OpenTelemetry API. */
class WithoutOpenTelemetryTest extends WithRealBroker {

    private final ClassLoader loader = new HidingLoader();

    @Test
    void messagesAreSentAndReceivedWithoutHeaders() throws Exception {
        IntFunction<?> application = (IntFunction<?>)
                loader.loadClass(Application.class.getName()).getConstructor().newInstance();

        assertThat(application.getClass().getClassLoader()).isSameAs(loader);
        assertThat(application.apply(broker.port())).isEqualTo(List.of(List.of(), List.of(), Map.of()));
    }

    @Test
    void frameworksCanReflectOnAllPublicClasses() throws Exception {
        List<String> signatures = new ArrayList<>();
        for (JavaClass found : new ClassFileImporter()
                .withImportOption(new DoNotIncludeTests())
                .importPackages("io.mq.client")) {
            if (found.getModifiers().contains(JavaModifier.PUBLIC)) {
                Class<?> type = Class.forName(found.getName(), true, loader);
                Stream.of(type.getDeclaredMethods()).forEach(each -> signatures.add(each.toGenericString()));
                Stream.of(type.getDeclaredConstructors()).forEach(each -> signatures.add(each.toGenericString()));
                Stream.of(type.getDeclaredFields()).forEach(each -> signatures.add(each.toGenericString()));
                Stream.of(type.getDeclaredClasses()).forEach(each -> signatures.add(each.toGenericString()));
            }
        }

        // toGenericString() reports a missing type in its result instead of throwing.
        assertThat(signatures)
                .anyMatch(signature -> signature.contains("Builder.openTelemetry("))
                .noneMatch(signature -> signature.contains("io.opentelemetry"));
    }

    /** Returns the headers that a poll, a listener and a worker receive. */
    public static final class Application implements IntFunction<List<Object>> {

        @Override
        public List<Object> apply(int port) {
            try (MqClient client = MqClient.forAddress("127.0.0.1", port).build()) {
                Producer producer = client.producer(TOPIC);
                producer.send(Message.of("a")).join();
                producer.schedule(Message.of("b"), Duration.ZERO).join();
                CompletableFuture<Object> heard = new CompletableFuture<>();
                CompletableFuture<Object> leased = new CompletableFuture<>();
                client.consumer(ConsumerConfig.group("listeners", TOPIC).build())
                        .listen(message -> heard.complete(message.headers()));
                client.worker(WorkerConfig.group(GROUP, TOPIC).build(), message -> leased.complete(message.headers()));
                Consumer consumer =
                        client.consumer(ConsumerConfig.group("pollers", TOPIC).build());
                Object polled = consumer.poll(Duration.ofMinutes(1)).get(0).headers();
                consumer.commitSync();
                return List.of(polled, heard.join(), leased.join());
            }
        }
    }

    /** Defines the client's classes a second time, and shares all other libraries with the test. */
    private static final class HidingLoader extends ClassLoader {

        HidingLoader() {
            super(MqClient.class.getClassLoader());
        }

        @Override
        protected synchronized Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
            if (name.startsWith("io.opentelemetry.")) {
                throw new ClassNotFoundException(name);
            }
            if (!name.startsWith("io.mq.client.")) {
                return super.loadClass(name, resolve);
            }
            Class<?> loaded = findLoadedClass(name);
            return loaded == null ? findClass(name) : loaded;
        }

        @Override
        protected Class<?> findClass(String name) throws ClassNotFoundException {
            try (var file = getResourceAsStream(name.replace('.', '/') + ".class")) {
                if (file == null) {
                    throw new ClassNotFoundException(name);
                }
                byte[] bytes = file.readAllBytes();
                return defineClass(name, bytes, 0, bytes.length);
            } catch (IOException e) {
                throw new ClassNotFoundException(name, e);
            }
        }
    }
}
