package io.mq.client;

import io.grpc.CallCredentials;
import io.grpc.ChannelCredentials;
import io.grpc.InsecureChannelCredentials;
import io.grpc.NameResolverRegistry;
import io.mq.client.internal.connection.AddressOrder;
import io.mq.client.internal.connection.AuthCredentials;
import io.mq.client.internal.connection.Callbacks;
import io.mq.client.internal.connection.Channels;
import io.mq.client.internal.connection.ClientLoop;
import io.mq.client.internal.connection.Connection;
import io.mq.client.internal.connection.CredentialsAdapter;
import io.mq.client.internal.connection.LeaderWatch;
import io.mq.client.internal.connection.ResolverAdapter;
import io.mq.client.internal.connection.Routes;
import io.mq.client.internal.connection.ServerAddress;
import io.mq.client.internal.connection.TlsFiles;
import io.mq.client.internal.support.Errors;
import io.mq.client.internal.tracing.Tracing;
import io.mq.shaded.io.grpc.CallOptions;
import io.mq.shaded.io.grpc.ManagedChannel;
import io.mq.shaded.io.grpc.netty.NettyChannelBuilder;
import io.mq.shaded.io.netty.channel.ChannelOption;
import io.mq.shaded.io.netty.channel.WriteBufferWaterMark;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.regex.Pattern;

/**
 * The entry point of the Java client. It owns the connections to mq, and creates producers, consumers, workers and the
 * admin client. Create one instance and reuse it. It connects on first use and reconnects automatically.
 *
 * <pre>{@code
 * try (MqClient client = MqClient.forAddress("localhost", 50051).build();
 *         Producer orders = client.producer("orders")) {
 *     orders.send(Message.of("order 1").withKey("customer-7")).join();
 * }
 * }</pre>
 *
 * <p><b>Threads.</b> Thread-safe. One event loop thread handles all network I/O and timers. Callbacks and listeners run
 * on other threads, which are created on demand. A callback or listener may block. Blocking delays only the producer,
 * consumer or worker that it belongs to. By default, all of the client's threads are daemon threads.
 */
public final class MqClient implements AutoCloseable {

    /**
     * How long the client tries to connect to one server before it tries the next. The timeout is short enough to try
     * several servers within the default deadline.
     */
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(3);

    /**
     * Netty's write buffer limits, raised so that each system call can write more data to the socket. With Netty's
     * default of 64 KiB, publishing uses a third more CPU.
     */
    private static final WriteBufferWaterMark WRITE_BYTES = new WriteBufferWaterMark(512 << 10, 1 << 20);

    /** How often the TLS files are reloaded. */
    private static final Duration CERTIFICATES_INTERVAL = Duration.ofMinutes(1);

    /** How long to wait for a channel to shut down gracefully. */
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(2);

    /** The number of name lookups and credential requests that may block at once: enough for one per server. */
    private static final int LOOKUP_THREADS_MAX = 16;

    /** A target whose first colon does not end a scheme, such as {@code mq:50051} or {@code [::1]:50051}. */
    private static final Pattern HOST_AND_PORT = Pattern.compile("[^:]*:\\d+|\\[.*");

    private final ManagedChannel channel;
    private final Channels channels;
    private final ClientLoop loop;
    private final Connection connection;
    private final Tracing tracing;

    /** The open producers and consumers, which must be closed before the connection. */
    private final Set<AutoCloseable> open = ConcurrentHashMap.newKeySet();

    /** The running workers. They are closed first, because their listeners may still publish while they finish. */
    private final Set<QueueWorker> workers = ConcurrentHashMap.newKeySet();

    /** The open connection records. They are closed last, because producers and consumers use what they own. */
    private final Set<ConnectionRecord> records = ConcurrentHashMap.newKeySet();

    private volatile boolean closed;

    private MqClient(Builder builder) {
        tracing = builder.tracing == null ? Tracing.global() : builder.tracing;
        // Read the TLS files first, so that an invalid file fails before any thread is started.
        Optional<TlsFiles> tls = builder.tlsFiles();
        var security =
                CredentialsAdapter.forChannel(tls.map(TlsFiles::credentials).orElse(builder.channelCredentials));
        loop = ClientLoop.start();
        Callbacks callbacks = new Callbacks(builder.callbackExecutor, builder.executor, builder.threadFactory);
        Executor reloads = callbacks.pooled(1);
        tls.ifPresent(files -> loop.every(CERTIFICATES_INTERVAL, () -> reloads.execute(files::reload)));
        AddressOrder order = new AddressOrder();
        // gRPC's default executor for lookups is global, and its threads outlive the client.
        Executor lookups = callbacks.pooled(LOOKUP_THREADS_MAX);
        Function<String, ManagedChannel> connector = target -> channel(
                withResolver(NettyChannelBuilder.forTarget(target, security), target, order)
                        .offloadExecutor(lookups),
                builder);
        try {
            channel = connector.apply(builder.target);
        } catch (RuntimeException e) {
            loop.stop();
            callbacks.close();
            throw e;
        } finally {
            ClientLoop.clearThreadLocals();
        }
        CallOptions options = builder.callOptions(callbacks);
        RandomGenerator random = RandomGenerator.of("SecureRandom");
        channels = new Channels(address -> connector.apply(target(List.of(address))));
        Routes routes = new Routes(channel, channels, loop);
        connection = new Connection(
                channel,
                routes,
                routes.first(),
                new LeaderWatch(channel, options.withExecutor(loop), loop, Connection.backoff(random), order, routes),
                options,
                loop,
                callbacks,
                builder.deadline,
                random);
    }

    private static String target(List<String> addresses) {
        return AddressListResolverProvider.target(
                addresses.stream().map(ServerAddress::parse).toList());
    }

    /** Chooses the name resolver: the client's for address lists, gRPC's for DNS, or else the application's. */
    @SuppressWarnings("deprecation") // The replacement for nameResolverFactory is a global registry.
    private NettyChannelBuilder withResolver(NettyChannelBuilder netty, String target, AddressOrder order) {
        String scheme = target.substring(0, Math.max(0, target.indexOf(':'))).toLowerCase(Locale.ROOT);
        if (scheme.isEmpty()
                || scheme.equals("dns")
                || HOST_AND_PORT.matcher(target).matches()) {
            return netty;
        }
        var resolvers = scheme.equals(AddressListResolverProvider.SCHEME)
                ? new AddressListResolverProvider(order)
                : NameResolverRegistry.getDefaultRegistry().asFactory();
        return netty.nameResolverFactory(ResolverAdapter.of(resolvers, scheme, loop));
    }

    private ManagedChannel channel(NettyChannelBuilder netty, Builder builder) {
        return netty.eventLoopGroup(loop.group())
                .channelType(loop.socketType())
                .withOption(ChannelOption.CONNECT_TIMEOUT_MILLIS, (int) CONNECT_TIMEOUT.toMillis())
                .withOption(ChannelOption.WRITE_BUFFER_WATER_MARK, WRITE_BYTES)
                .directExecutor()
                .keepAliveTime(builder.keepAliveTime.toNanos(), TimeUnit.NANOSECONDS)
                .keepAliveTimeout(builder.keepAliveTimeout.toNanos(), TimeUnit.NANOSECONDS)
                .maxInboundMessageSize(builder.frameBytesMax)
                .initialFlowControlWindow(builder.flowControlBytes)
                .build();
    }

    /**
     * Returns a builder for a client that tries these servers in order. Each address has the form {@code host:port}.
     *
     * @throws IllegalArgumentException if the list is empty or an address is malformed
     */
    public static Builder forAddresses(List<String> addresses) {
        if (addresses.isEmpty()) {
            throw new IllegalArgumentException("at least one address is required");
        }
        return forTarget(target(addresses));
    }

    /** Returns a builder for a client of the server at this host and port. */
    public static Builder forAddress(String host, int port) {
        return forAddresses(List.of(new ServerAddress(host, port).toString()));
    }

    /** Returns a builder for a client of any gRPC target, such as {@code dns:///mq.example.com:50051}. */
    public static Builder forTarget(String target) {
        return new Builder(target);
    }

    /**
     * Opens a producer. Blocks until the server has reported the topic's partitions.
     *
     * @throws MqException if the topic does not exist, or no server responds within the deadline
     */
    public Producer producer(ProducerConfig config) {
        requireOpen();
        Producer[] self = new Producer[1];
        self[0] = Producer.open(config, connection, tracing, () -> open.remove(self[0]));
        open.add(self[0]);
        return self[0];
    }

    /** Opens a producer for the topic with the default configuration; see {@link #producer(ProducerConfig)}. */
    public Producer producer(String topic) {
        return producer(ProducerConfig.of(topic));
    }

    /**
     * Opens a consumer. Blocks until the server has accepted it.
     *
     * @throws MqException if a topic does not exist, or no server responds within the deadline
     */
    public Consumer consumer(ConsumerConfig config) {
        requireOpen();
        Consumer[] self = new Consumer[1];
        self[0] = Consumer.open(config, connection, tracing, () -> open.remove(self[0]));
        open.add(self[0]);
        return self[0];
    }

    /**
     * Starts a worker that passes a queue group's messages to the listener. Blocks until the server has accepted the
     * worker.
     *
     * @throws MqException if the topic does not exist, the group is a log group, or no server responds within the
     *     deadline
     */
    public QueueWorker worker(WorkerConfig config, QueueListener listener) {
        requireOpen();
        QueueWorker worker = QueueWorker.open(config, listener, connection.forConsumers(config.group()), tracing);
        workers.add(worker);
        CompletableFuture<Void> unused = worker.ended().whenComplete((nothing, failure) -> workers.remove(worker));
        return worker;
    }

    /**
     * Opens a record on the server that owns client ids, temporary destinations and subscriptions. Blocks until the
     * server has stored it.
     *
     * @throws MqException if a limit is reached, or no server responds within the deadline
     */
    public ConnectionRecord connectionRecord() {
        requireOpen();
        ConnectionRecord record = ConnectionRecord.open(connection);
        records.add(record);
        CompletableFuture<Void> unused = record.ended().whenComplete((nothing, failure) -> records.remove(record));
        return record;
    }

    /** Returns a client that creates queues and topics on first use, and deletes durable subscriptions. */
    public Destinations destinations() {
        return new Destinations(connection);
    }

    /** Returns a client for managing topics and consumer groups. */
    public Admin admin() {
        return new Admin(connection);
    }

    private void requireOpen() {
        if (closed) {
            throw Errors.closed("the client");
        }
    }

    /**
     * Closes all workers, then all producers and consumers, and then the connections. Calling this method again is
     * harmless.
     */
    @Override
    public void close() {
        closed = true;
        List.copyOf(workers).forEach(QueueWorker::close);
        for (AutoCloseable one : List.copyOf(open)) {
            closeQuietly(one);
        }
        List.copyOf(records).forEach(ConnectionRecord::close);
        loop.execute(connection::close);
        channels.all().forEach(MqClient::close);
        close(channel);
        loop.stop();
        connection.callbacks().close();
        ClientLoop.clearThreadLocals();
    }

    /** Shuts the channel down gracefully, and forces the shutdown after a timeout. Idempotent. */
    private static void close(ManagedChannel channel) {
        channel.shutdown();
        try {
            if (!channel.awaitTermination(CLOSE_TIMEOUT.toNanos(), TimeUnit.NANOSECONDS)) {
                channel.shutdownNow().awaitTermination(CLOSE_TIMEOUT.toNanos(), TimeUnit.NANOSECONDS);
            }
        } catch (InterruptedException e) {
            channel.shutdownNow();
            Thread.currentThread().interrupt();
        }
    }

    private static void closeQuietly(AutoCloseable one) {
        try {
            one.close();
        } catch (Exception e) {
            throw new IllegalStateException("unexpected checked exception while closing a producer or consumer", e);
        }
    }

    /** Configures and builds an {@link MqClient}. Not thread-safe. */
    public static final class Builder {

        private final String target;
        private Duration deadline = Duration.ofSeconds(10);
        private ChannelCredentials channelCredentials = InsecureChannelCredentials.create();
        private CallCredentials callCredentials;
        private boolean isTls;
        private Path authorities;
        private Path certificateChain;
        private Path privateKey;
        private AuthCredentials authCredentials;
        private boolean isPlainTextAllowed;
        private Duration keepAliveTime = Duration.ofSeconds(30);
        private Duration keepAliveTimeout = Duration.ofSeconds(10);
        private Executor callbackExecutor;
        private Executor executor;
        private ThreadFactory threadFactory;
        private int frameBytesMax = Integer.MAX_VALUE;
        private int flowControlBytes = 4 << 20;
        private Tracing tracing;

        private Builder(String target) {
            this.target = Objects.requireNonNull(target, "target");
        }

        /** Sets the timeout for each request, and for the first response on a stream. Default: 10 seconds. */
        public Builder deadline(Duration atMost) {
            deadline = atMost;
            return this;
        }

        /**
         * Enables TLS with Java's default trusted CAs. Each server's certificate must match the host name that the
         * client connects to. By default, connections are not encrypted.
         */
        public Builder tls() {
            isTls = true;
            return this;
        }

        /**
         * Like {@link #tls()}, but trusts the CAs in the given file instead of Java's defaults.
         *
         * @param file a PEM file of CA certificates, which is reloaded every minute
         */
        public Builder tls(Path file) {
            authorities = file;
            return tls();
        }

        /**
         * Enables TLS and presents a client certificate. Both files are reloaded every minute.
         *
         * @param chain a PEM file with the client's certificate, followed by any intermediate certificates
         * @param key a PEM file with the unencrypted PKCS#8 private key
         */
        public Builder certificate(Path chain, Path key) {
            certificateChain = Objects.requireNonNull(chain, "chain");
            privateKey = Objects.requireNonNull(key, "key");
            return tls();
        }

        /**
         * Sets custom gRPC channel credentials, such as {@link io.grpc.TlsChannelCredentials}. This overrides earlier
         * calls to {@link #tls()} and {@link #certificate}.
         */
        public Builder channelCredentials(ChannelCredentials credentials) {
            channelCredentials = Objects.requireNonNull(credentials, "credentials");
            isTls = false;
            return this;
        }

        /** Authenticates with a user name and password. By default, the client sends no credentials. */
        public Builder user(String name, String password) {
            authCredentials = AuthCredentials.fixed(AuthCredentials.basic(name, password));
            return this;
        }

        /** Authenticates with a fixed bearer token. */
        public Builder token(String token) {
            authCredentials = AuthCredentials.fixed(AuthCredentials.bearer(token));
            return this;
        }

        /**
         * Authenticates with expiring bearer tokens. The supplier is called for every request and stream. It runs on a
         * dedicated thread and may block.
         */
        public Builder token(Supplier<String> tokens) {
            authCredentials = AuthCredentials.fromSupplier(() -> AuthCredentials.bearer(tokens.get()));
            return this;
        }

        /**
         * Allows passwords and tokens to be sent to other machines without TLS. Eavesdroppers can then read the
         * passwords and tokens. Use this only on a network that provides its own encryption.
         */
        public Builder allowPlainTextSignIn() {
            isPlainTextAllowed = true;
            return this;
        }

        /**
         * Sets custom gRPC call credentials. This overrides earlier calls to {@link #user} and {@link #token(String)}.
         */
        public Builder callCredentials(CallCredentials credentials) {
            callCredentials = credentials;
            authCredentials = null;
            return this;
        }

        /**
         * Configures keepalive pings on connections that have open streams.
         *
         * @param time how long a connection may be idle before the client pings the server. The server allows at most
         *     one ping per second. Default: 30 seconds.
         * @param timeout how long to wait for the response to a ping. Default: 10 seconds.
         */
        public Builder keepAlive(Duration time, Duration timeout) {
            keepAliveTime = time;
            keepAliveTimeout = timeout;
            return this;
        }

        /**
         * Sets the executor that runs callbacks and message listeners, and completes futures. By default, the client
         * uses its own threads, with a separate thread limit for each producer and consumer.
         *
         * <p>All producers and consumers share a supplied executor, so the executor needs a thread for each callback
         * that may block. With {@code Runnable::run}, callbacks run on the client's event loop. That avoids a thread
         * switch, but the callbacks must never block. Tasks that the executor rejects run on the client's own threads.
         */
        public Builder callbackExecutor(Executor executor) {
            callbackExecutor = executor;
            return this;
        }

        /**
         * Sets the executor that runs every {@link MessageListener} and {@link QueueListener}, such as a
         * {@code ManagedExecutorService}. Order and concurrency limits stay the same. The client never shuts the
         * executor down.
         *
         * <p>The executor may be bounded: while it blocks or rejects tasks, messages wait. It must not discard tasks
         * silently. Futures and other callbacks do not use it, so a listener can wait for them even if it occupies the
         * executor's only thread.
         */
        public Builder executor(Executor listeners) {
            executor = Objects.requireNonNull(listeners, "listeners");
            return this;
        }

        /**
         * Sets the factory for the threads that run callbacks, listeners and the token supplier, such as a
         * {@code ManagedThreadFactory}. The factory must not block. If it fails, the client logs a warning and uses a
         * daemon thread. The event loop always has a daemon thread of its own.
         */
        public Builder threadFactory(ThreadFactory factory) {
            threadFactory = Objects.requireNonNull(factory, "factory");
            return this;
        }

        /**
         * Sets the maximum size of a response from the server, in bytes. A consumer cannot advance past a larger
         * message. By default, there is no limit.
         */
        public Builder frameBytesMax(int bytes) {
            frameBytesMax = bytes;
            return this;
        }

        /**
         * Sets the initial HTTP/2 flow control window in bytes, which gRPC then adjusts automatically. Default: 4 MiB.
         */
        public Builder flowControlBytes(int bytes) {
            flowControlBytes = bytes;
            return this;
        }

        /**
         * Sets the OpenTelemetry instance that traces sends and deliveries. By default, the client uses the global
         * instance once the Java agent or the application has set it. {@code OpenTelemetry.noop()} turns tracing off.
         *
         * @param openTelemetry an {@code io.opentelemetry.api.OpenTelemetry}. It is declared as {@code Object} so that
         *     frameworks can reflect on this class when the OpenTelemetry API is absent.
         * @throws IllegalArgumentException if the argument has another type
         */
        public Builder openTelemetry(Object openTelemetry) {
            tracing = Tracing.of(Objects.requireNonNull(openTelemetry, "openTelemetry"));
            return this;
        }

        private Optional<TlsFiles> tlsFiles() {
            return isTls ? Optional.of(TlsFiles.read(authorities, certificateChain, privateKey)) : Optional.empty();
        }

        private CallOptions callOptions(Callbacks callbacks) {
            if (authCredentials != null) {
                return CallOptions.DEFAULT.withCallCredentials(
                        authCredentials.credentials(isPlainTextAllowed, callbacks.pooled(1)));
            }
            return CallOptions.DEFAULT.withCallCredentials(
                    callCredentials == null ? null : CredentialsAdapter.forCalls(callCredentials));
        }

        /**
         * Builds the client, which does not connect until it is first used.
         *
         * @throws IllegalArgumentException if a TLS file is unreadable or invalid, or the target or the channel
         *     credentials are not supported
         */
        public MqClient build() {
            return new MqClient(this);
        }
    }
}
