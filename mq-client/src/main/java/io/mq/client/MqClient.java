package io.mq.client;

import io.grpc.CallCredentials;
import io.grpc.CallOptions;
import io.grpc.ChannelCredentials;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.channel.ChannelOption;
import io.netty.channel.WriteBufferWaterMark;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * A connection to mq, and what works over it: producers, consumers, administration. Make one and keep it; it connects when
 * it is first used and again whenever the connection is lost.
 *
 * <p><b>Threads.</b> Safe for use by any thread. One loop serves the connection and all timers. Callbacks and listeners run
 * on other threads, which exist only while they have work. A callback or listener may block, and delays only the producer,
 * consumer or worker that it belongs to.
 */
public final class MqClient implements AutoCloseable {

    /** A server that is silent for longer is passed over, so that others have their turn within the default deadline. */
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(3);

    /** How much goes to the socket in one system call. With Netty's 64 KiB, publishing costs a third more processor time. */
    private static final WriteBufferWaterMark WRITE_BYTES = new WriteBufferWaterMark(512 << 10, 1 << 20);

    /** How often changed certificates are looked for. */
    private static final Duration CERTIFICATES_INTERVAL = Duration.ofMinutes(1);

    /** How long the connection may take to end in order. */
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(2);

    private final ManagedChannel channel;
    private final Channels channels;
    private final ClientLoop loop;
    private final Connection connection;

    /** What is to be closed before the connection, in any order. */
    private final Set<AutoCloseable> open = ConcurrentHashMap.newKeySet();

    /** Closed first, since the listeners that are finishing may still publish. */
    private final Set<QueueWorker> workers = ConcurrentHashMap.newKeySet();

    private volatile boolean closed;

    private MqClient(Builder builder) {
        // First, since bad files end this here.
        Optional<TlsFiles> tls = builder.tlsFiles();
        ChannelCredentials security = tls.map(TlsFiles::credentials).orElse(builder.channelCredentials);
        loop = ClientLoop.start();
        Callbacks callbacks = new Callbacks(builder.callbackExecutor);
        Executor reloads = callbacks.serial();
        tls.ifPresent(files -> loop.every(CERTIFICATES_INTERVAL, () -> reloads.execute(files::readAgain)));
        AddressOrder order = new AddressOrder();
        channel = channel(builder.target, security, builder, loop, order);
        CallOptions options = CallOptions.DEFAULT.withCallCredentials(builder.caller());
        RandomGenerator random = RandomGenerator.of("SecureRandom");
        channels = new Channels(address -> channel(target(List.of(address)), security, builder, loop, order));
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

    private static ManagedChannel channel(
            String target, ChannelCredentials security, Builder builder, ClientLoop loop, AddressOrder order) {
        return NettyChannelBuilder.forTarget(target, security)
                .setNameResolverArg(AddressOrder.KEY, order)
                .eventLoopGroup(loop.group())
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
     * A client of the servers at these addresses, each {@code host:port}, tried in this order.
     *
     * @throws IllegalArgumentException where there is none, or one is something else
     */
    public static Builder forAddresses(List<String> addresses) {
        if (addresses.isEmpty()) {
            throw new IllegalArgumentException("no addresses");
        }
        return forTarget(target(addresses));
    }

    /** A client of the server at {@code host:port}. */
    public static Builder forAddress(String host, int port) {
        return forAddresses(List.of(new ServerAddress(host, port).toString()));
    }

    /** A client of what this target of gRPC stands for, such as {@code dns:///mq.example.com:50051}. */
    public static Builder forTarget(String target) {
        return new Builder(target);
    }

    /**
     * Opens a producer. Waits until the server has said how many partitions the topic has.
     *
     * @throws MqException where there is no such topic, or no server within the deadline
     */
    public Producer producer(ProducerConfig config) {
        requireOpen();
        Producer[] self = new Producer[1];
        self[0] = Producer.open(config, connection, () -> open.remove(self[0]));
        open.add(self[0]);
        return self[0];
    }

    /** Opens a producer with the defaults. */
    public Producer producer(String topic) {
        return producer(ProducerConfig.of(topic));
    }

    /**
     * Opens a consumer. Waits until the server has let it in.
     *
     * @throws MqException where there is no such topic, or no server within the deadline
     */
    public Consumer consumer(ConsumerConfig config) {
        requireOpen();
        Consumer[] self = new Consumer[1];
        self[0] = Consumer.open(config, connection, () -> open.remove(self[0]));
        open.add(self[0]);
        return self[0];
    }

    /**
     * Starts a worker of a queue group. Waits until the server has let it in.
     *
     * @throws MqException where there is no such topic, the group is a log group, or no server answers within the deadline
     */
    public QueueWorker worker(WorkerConfig config, QueueListener listener) {
        requireOpen();
        QueueWorker worker = QueueWorker.open(config, listener, connection.forConsumers(config.group()));
        workers.add(worker);
        CompletableFuture<Void> unused = worker.ended().whenComplete((nothing, failure) -> workers.remove(worker));
        return worker;
    }

    /** Topics and consumer groups. */
    public Admin admin() {
        return new Admin(connection);
    }

    private void requireOpen() {
        if (closed) {
            throw Errors.closed("the client");
        }
    }

    /** Closes workers, then producers and consumers, then the connection. May be called twice. */
    @Override
    public void close() {
        closed = true;
        List.copyOf(workers).forEach(QueueWorker::close);
        for (AutoCloseable one : List.copyOf(open)) {
            closeQuietly(one);
        }
        loop.execute(connection::close);
        channels.all().forEach(MqClient::close);
        close(channel);
        loop.stop();
        connection.callbacks().close();
    }

    /** May be called again. */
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
            throw new IllegalStateException("a producer's or consumer's close declares no checked exception", e);
        }
    }

    /** Not thread-safe. */
    public static final class Builder {

        private final String target;
        private Duration deadline = Duration.ofSeconds(10);
        private ChannelCredentials channelCredentials = InsecureChannelCredentials.create();
        private CallCredentials callCredentials;
        private boolean isTls;
        private Path authorities;
        private Path certificateChain;
        private Path privateKey;
        private SignIn signIn;
        private boolean isPlainTextAllowed;
        private Duration keepAliveTime = Duration.ofSeconds(30);
        private Duration keepAliveTimeout = Duration.ofSeconds(10);
        private Executor callbackExecutor;
        private int frameBytesMax = Integer.MAX_VALUE;
        private int flowControlBytes = 4 << 20;

        private Builder(String target) {
            this.target = Objects.requireNonNull(target, "target");
        }

        /** How long a call may take, and a stream until its first answer. Default: 10 s. */
        public Builder deadline(Duration atMost) {
            deadline = atMost;
            return this;
        }

        /**
         * Encrypts, and holds each server to the name by which it is listed. An authority that Java trusts has to vouch for
         * it. Default: no encryption.
         */
        public Builder tls() {
            isTls = true;
            return this;
        }

        /**
         * As {@link #tls()}, with authorities of your own.
         *
         * @param file their certificates, PEM; read again every minute, as are the client's own
         */
        public Builder tls(Path file) {
            authorities = file;
            return tls();
        }

        /**
         * Shows servers a certificate, over TLS.
         *
         * @param chain PEM: the client's certificate first, then those that vouch for it
         * @param key PEM: its private key, PKCS#8 without a password
         */
        public Builder certificate(Path chain, Path key) {
            certificateChain = Objects.requireNonNull(chain, "chain");
            privateKey = Objects.requireNonNull(key, "key");
            return tls();
        }

        /** What else gRPC has for connections, such as {@link io.grpc.TlsChannelCredentials}; takes the place of TLS by files. */
        public Builder channelCredentials(ChannelCredentials credentials) {
            channelCredentials = Objects.requireNonNull(credentials, "credentials");
            isTls = false;
            return this;
        }

        /** Signs in with a password. Default: as nobody in particular. */
        public Builder user(String name, String password) {
            signIn = SignIn.as(SignIn.basic(name, password));
            return this;
        }

        /** Signs in with a token. */
        public Builder token(String token) {
            signIn = SignIn.as(SignIn.bearer(token));
            return this;
        }

        /** Signs in with tokens that end: each call and stream asks for one, on a thread where that may take its time. */
        public Builder token(Supplier<String> tokens) {
            signIn = SignIn.asking(() -> SignIn.bearer(tokens.get()));
            return this;
        }

        /**
         * Sends passwords and tokens to other machines without TLS, too, where whoever is on the way can read them. For
         * networks that encrypt by themselves.
         */
        public Builder allowPlainTextSignIn() {
            isPlainTextAllowed = true;
            return this;
        }

        /** What else is to be put into every call to say who calls; takes the place of user and token. */
        public Builder callCredentials(CallCredentials credentials) {
            callCredentials = credentials;
            signIn = null;
            return this;
        }

        /**
         * How long a connection with open streams may be silent before the server is asked whether it is there, and how
         * long its answer may take. Default: 30 s and 10 s. The server refuses to be asked more than once a second.
         */
        public Builder keepAlive(Duration time, Duration timeout) {
            keepAliveTime = time;
            keepAliveTimeout = timeout;
            return this;
        }

        /**
         * Where callbacks and listeners run and futures complete. Default: the client's own threads, of which each producer
         * and consumer has its own allowance. All of them share a supplied executor, so give it a thread for each callback
         * that may block. With {@code Runnable::run} they run on the client's loop, which saves a change of threads and must
         * then never be blocked.
         */
        public Builder callbackExecutor(Executor executor) {
            callbackExecutor = executor;
            return this;
        }

        /**
         * The largest answer that is taken. Default: whatever the server stores. A consumer gets no further than a message
         * that is larger.
         */
        public Builder frameBytesMax(int bytes) {
            frameBytesMax = bytes;
            return this;
        }

        /** What the server may have on its way to this client at first; it then adapts. Default: 4 MiB. */
        public Builder flowControlBytes(int bytes) {
            flowControlBytes = bytes;
            return this;
        }

        private Optional<TlsFiles> tlsFiles() {
            return isTls ? Optional.of(TlsFiles.read(authorities, certificateChain, privateKey)) : Optional.empty();
        }

        private CallCredentials caller() {
            return signIn == null ? callCredentials : signIn.credentials(isPlainTextAllowed);
        }

        /**
         * Connects nowhere yet.
         *
         * @throws IllegalArgumentException where a file for TLS is not as it must be
         */
        public MqClient build() {
            return new MqClient(this);
        }
    }
}
