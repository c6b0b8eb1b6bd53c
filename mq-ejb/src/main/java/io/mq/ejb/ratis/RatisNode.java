package io.mq.ejb.ratis;

import io.mq.core.command.LogPosition;
import io.mq.core.config.SocketAddresses.HostAndPort;
import io.mq.core.error.Deadlines;
import io.mq.core.error.Failures;
import io.mq.core.file.Disk;
import io.mq.core.file.NioDisk;
import io.mq.core.journal.RaftLog;
import io.mq.ejb.ratis.ReplicaStateMachine.Surroundings;
import java.io.Closeable;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftClientAsynchronousProtocol;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.StateMachine;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.util.ProtoUtils;

/**
 * This node's part in keeping its shards' logs alike: one Ratis server, with a division for each shard. Journals are
 * opened over {@link #log} first. Then {@link #start} opens the logs that are on disk, and {@link ShardReplica} begins those
 * that are not.
 */
public final class RatisNode implements Closeable {

    /** How long a proposal waits for a leader that takes nothing because it has just begun, or hands over. */
    private static final Duration PAUSE_MAX = Duration.ofSeconds(2);

    private static final Duration LOOK_AGAIN = Duration.ofMillis(2);

    /** Ratis waits a few seconds each for its log writers and its connections, and without a limit for entries to be applied. */
    static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(30);

    private final Disk disk = new NioDisk();
    private final RatisConfig config;
    private final StateMachine.DataApi beforeForce;
    private final ClientId client = ClientId.randomId();
    private final AtomicLong calls = new AtomicLong();

    /** By shard. */
    private final Map<String, RatisLog> logs = new ConcurrentHashMap<>();

    /** Null before the start. */
    private volatile Running running;

    /** @param groups by shard */
    private record Running(RaftServer server, UUID cluster, Map<String, RaftGroupId> groups) {

        RaftGroupId group(String shard) {
            return groups.computeIfAbsent(shard, name -> RatisNode.group(cluster, name));
        }
    }

    public RatisNode(RatisConfig config) {
        this(config, StateMachine.DataApi.DEFAULT);
    }

    /** @param beforeForce is asked before each force of a log's files */
    RatisNode(RatisConfig config, StateMachine.DataApi beforeForce) {
        this.config = config;
        this.beforeForce = beforeForce;
    }

    /**
     * Prepares a shard's log. The engine opens it at the {@link #start}, or when the shard begins on this node.
     *
     * @param position of the last entry that the shard's replica on this node holds
     * @param events is told what becomes of the log, and asked for what it lacks
     */
    RaftLog.Opener log(String shard, LogPosition position, ShardEvents events) {
        return log(shard, position, events, Optional.empty());
    }

    /** @param route to leaders on other nodes; empty where the shard takes proposals only while this node leads it */
    public RaftLog.Opener log(String shard, LogPosition position, ShardEvents events, Optional<ProposalRoute> route) {
        return replica -> {
            Path terms = config.directory().resolve("terms-%s.properties".formatted(shard));
            SentProposals sent = new SentProposals();
            EntryContents contents = new EntryContents(disk, config.directory(), shard, beforeForce, replica::fail);
            ReplicaStateMachine machine = new ReplicaStateMachine(new Surroundings(
                    replica,
                    events,
                    sent,
                    route.filter(ProposalRoute::carriesMessages).isPresent(),
                    terms,
                    contents,
                    new CheckpointPosition(position)));
            RatisLog log = new RatisLog(this, shard, machine, sent, route);
            if (logs.putIfAbsent(shard, log) != null) {
                throw new IllegalStateException("shard %s is open on this node already".formatted(shard));
            }
            return log;
        };
    }

    /**
     * Opens the logs that are on disk.
     *
     * @throws IOException where a log is damaged or cannot be read, or belongs to a shard that was not prepared, or where another
     *     process has the port
     */
    public void start(UUID cluster) throws IOException {
        requireFreePort();
        int stored = new LogFiles(disk).prepare(config.logs());
        RaftServer started = RaftServer.newBuilder()
                .setServerId(self().getId())
                .setStateMachineRegistry(group -> stateMachineOf(cluster, group))
                .setProperties(RatisProperties.of(config, stored))
                .setParameters(RatisProperties.secrets(config))
                .setOption(RaftStorage.StartupOption.RECOVER)
                .build();
        try {
            started.start();
            for (RaftGroupId found : started.getGroupIds()) {
                // Throws where the log was found but could not be opened.
                started.getDivision(found);
            }
        } catch (IOException | RuntimeException e) {
            close(started);
            if (Failures.cause(e) instanceof DamagedLogException damaged) {
                throw damaged;
            }
            throw e;
        }
        running = new Running(started, cluster, new ConcurrentHashMap<>());
    }

    /**
     * The engine ends the whole process where it cannot listen.
     *
     * @throws IOException where it could not
     */
    public void requireFreePort() throws IOException {
        try {
            new HostAndPort(config.host(), config.port()).requireFree();
        } catch (IOException e) {
            throw new IOException("the log's port, %s: %s".formatted(config.address(), e.getMessage()), e);
        }
    }

    private StateMachine stateMachineOf(UUID cluster, RaftGroupId group) {
        return logs.entrySet().stream()
                .filter(log -> group(cluster, log.getKey()).equals(group))
                .map(log -> log.getValue().opening())
                .findFirst()
                .orElseThrow(
                        () -> new IllegalStateException("%s has a log on this node but is not known".formatted(group)));
    }

    /** Two clusters never take each other's logs for their own. */
    private static RaftGroupId group(UUID cluster, String shard) {
        return RaftGroupId.valueOf(UUID.nameUUIDFromBytes((cluster + "/" + shard).getBytes(StandardCharsets.UTF_8)));
    }

    /** This node, as the others reach it. */
    RaftPeer self() {
        return peer(config.peerId(), config.address());
    }

    /** Without priorities, so that all have the same: the engine hands over the lead to none but the highest. */
    static RaftPeer peer(String peerId, String address) {
        return RaftPeer.newBuilder()
                .setId(RaftPeerId.valueOf(peerId))
                .setAddress(address)
                .build();
    }

    public boolean isStarted() {
        return running != null;
    }

    /** @throws IllegalStateException before the start */
    RaftServer server() {
        return running().server;
    }

    /** @throws IllegalStateException before the start */
    RaftGroupId group(String shard) {
        return running().group(shard);
    }

    /** This node's name in all that it asks the engine for, but for proposals: those have a name for each shard. */
    ClientId client() {
        return client;
    }

    /** The number of the next request that this node makes of the engine. */
    long nextCall() {
        return calls.getAndIncrement();
    }

    /** The head of a request from one replica to another. */
    RaftRpcRequestProto.Builder request(String shard, String from, RaftPeerId to, long call) {
        return RaftRpcRequestProto.newBuilder()
                .setRequestorId(ByteString.copyFromUtf8(from))
                .setReplyId(to.toByteString())
                .setRaftGroupId(ProtoUtils.toRaftGroupIdProtoBuilder(group(shard)))
                .setCallId(call);
    }

    /** @throws IllegalStateException where the shard's log was not prepared */
    RatisLog log(String shard) {
        RatisLog log = logs.get(shard);
        if (log == null) {
            throw new IllegalStateException("shard %s was not prepared on this node".formatted(shard));
        }
        return log;
    }

    /**
     * Has the engine append a message to the log of a shard; fails where this node does not lead it. Waits while too much is
     * under way, and while the leader takes nothing for a moment: later proposals must not overtake this one, and callers
     * should not have to begin anew because leadership moves.
     *
     * @param client of the node that proposes it, as the log's entry names it
     * @param call the number that the entry has with that node
     * @throws IllegalStateException before the start
     */
    CompletableFuture<RaftClientReply> submit(String shard, ClientId client, long call, AppendedMessage message) {
        RaftServer server = server();
        RaftClientRequest request = RaftClientRequest.newBuilder()
                .setClientId(client)
                .setServerId(server.getId())
                .setGroupId(group(shard))
                .setCallId(call)
                .setMessage(message)
                .setType(RaftClientRequest.writeRequestType())
                .build();
        long startNanos = System.nanoTime();
        CompletableFuture<RaftClientReply> reply = submit(server, request);
        while (!message.isAppended() && isPausing(reply) && System.nanoTime() - startNanos < PAUSE_MAX.toNanos()) {
            LockSupport.parkNanos(LOOK_AGAIN.toNanos());
            reply = submit(server, request);
        }
        if (!message.isAppended()) {
            log(shard).stateMachine().refused(client, call);
        }
        return reply;
    }

    /** Has the engine append what another node proposes, like {@link #submit}. */
    public CompletableFuture<ProposalOutcome> append(ForeignProposal proposal) {
        return isStarted()
                ? submit(proposal.shard(), proposal.client(), proposal.call(), proposal)
                        .handle((reply, thrown) -> ProposalOutcome.of(reply, thrown, proposal.isAppended()))
                : CompletableFuture.completedFuture(ProposalOutcome.NOT_READY);
    }

    /** Asks the shard's division on this thread: the server would hand the request to another thread and wait for that. */
    private static CompletableFuture<RaftClientReply> submit(RaftServer server, RaftClientRequest request) {
        try {
            RaftServer.Division division = server.getDivision(request.getRaftGroupId());
            return ((RaftClientAsynchronousProtocol) division).submitClientRequestAsync(request);
        } catch (IOException | RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /** Whether the leader takes nothing for a moment. It says so at once, so what is not answered yet was taken. */
    private static boolean isPausing(CompletableFuture<RaftClientReply> reply) {
        return reply.isDone()
                && ProposalOutcome.isPause(
                        reply.handle(ProposalOutcome::failure).join());
    }

    private Running running() {
        Running current = running;
        if (current == null) {
            throw new IllegalStateException("this node has not joined its cluster yet");
        }
        return current;
    }

    /** The engine leaves timers behind: the process is to end after this, and not to deploy the application once more. */
    @Override
    public void close() throws IOException {
        Running current = running;
        if (current != null) {
            logs.values().forEach(log -> log.stateMachine().closing());
            close(current.server);
        }
    }

    private static void close(RaftServer server) throws IOException {
        Deadlines.run("closing the Raft server", CLOSE_TIMEOUT, server::close);
    }
}
