package io.mq.ejb.ratis;

import io.mq.core.journal.RaftLog;
import io.mq.ejb.ratisfixes.MendedRpc;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.RaftConfigKeys;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.grpc.GrpcTlsConfig;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.RaftServerConfigKeys.Log;
import org.apache.ratis.server.RaftServerConfigKeys.Rpc;
import org.apache.ratis.util.SizeInBytes;
import org.apache.ratis.util.TimeDuration;

/**
 * The engine's settings, each with what happens without it. What is not here has the engine's default; among these,
 * that a force precedes every acknowledgement ({@code unsafe-flush} and {@code async-flush} are off) and that a damaged
 * log stops the node instead of being cut off.
 */
final class RatisProperties {

    /**
     * The size of the newest files of all logs together. The engine keeps them in memory: with 4 MiB of small entries, each
     * garbage collection would copy many objects that live for half a minute, and the old generation would fill with them.
     */
    private static final int FILES_BYTES = RaftLog.FILE_BYTES_MAX;

    /** How many files the engine keeps in memory besides: as much as is on its way to followers under full load. */
    private static final int CACHED_FILES = 8;

    /** The smallest size of a file: to begin one costs a few forces of the disk. */
    private static final int FILE_BYTES_MIN = 256 << 10;

    private RatisProperties() {}

    /** @param stored bytes of the largest entry in the logs that are there */
    static RaftProperties of(RatisConfig config, int stored) {
        RaftProperties properties = new RaftProperties();
        RaftConfigKeys.Rpc.setType(properties, new MendedRpc());
        files(properties, config);
        EntryLimits.set(properties, config.entryBytesMax(), stored);
        sizes(properties, config.shards());
        times(properties, config.electionTimeout());
        // The engine refuses to add as many replicas at once as stay. Where one node of two has lost its data, its new
        // replica takes the place of the old one, and is as many.
        RaftServerConfigKeys.LeaderElection.setMemberMajorityAdd(properties, true);
        snapshots(properties);
        GrpcConfigKeys.Server.setHost(properties, config.host());
        GrpcConfigKeys.Server.setPort(properties, config.port());
        return properties;
    }

    /** The certificates for all who connect to the engine. These are other replicas alone: mq uses no clients of the engine. */
    static Parameters secrets(RatisConfig config) {
        Parameters parameters = new Parameters();
        config.certificates()
                .filter(certificates -> certificates.stage().dialsTls())
                .ifPresent(certificates -> GrpcConfigKeys.TLS.setConf(
                        parameters, new GrpcTlsConfig(certificates.keyManager(), certificates.trustManager(), true)));
        config.certificates()
                .filter(certificates -> certificates.stage().takesPlain())
                .ifPresent(certificates -> GrpcConfigKeys.Server.setServicesCustomizer(
                        parameters,
                        (server, services) -> server.protocolNegotiator(new MixedNegotiator(certificates))));
        return parameters;
    }

    /** By default the engine keeps its logs in the system's directory for temporary files, which a reboot may empty. */
    private static void files(RaftProperties properties, RatisConfig config) {
        RaftServerConfigKeys.setStorageDir(properties, List.of(config.logs().toFile()));
        RaftServerConfigKeys.setRemovedGroupsDir(
                properties, config.directory().resolve("removed").toFile());
    }

    /** What the engine keeps in memory. With its defaults, a node with four shards runs out of a heap of 512 MB. */
    private static void sizes(RaftProperties properties, int shards) {
        // A follower that catches up has all of these requests in memory, and writes one after the other anyway.
        GrpcConfigKeys.Server.setLeaderOutstandingAppendsMax(properties, 2);
        // By default, the engine does not pause between its attempts any more after a thousand failures.
        Log.Appender.setRetryPolicy(properties, "10ms,10, 200ms,20, 1s,1000000000");
        // The engine keeps the newest files in memory, and reads older ones again where a follower needs them.
        Log.setSegmentSizeMax(properties, SizeInBytes.valueOf(Math.max(FILE_BYTES_MIN, FILES_BYTES / shards)));
        Log.setSegmentCacheNumMax(properties, CACHED_FILES);
        Log.setSegmentCacheSizeMax(
                properties, SizeInBytes.valueOf(Math.max(2 * FILE_BYTES_MIN, CACHED_FILES * FILES_BYTES / shards)));
        // The engine would keep payloads in memory for as long as the file that has their entries.
        Log.StateMachineData.setCachingEnabled(properties, true);
        // By default, the engine logs each commit as an entry of its own, which is written, forced and sent, for nodes
        // without a majority to know what was committed. Here such nodes answer nobody.
        Log.setLogMetadataEnabled(properties, false);
    }

    private static void times(RaftProperties properties, Duration electionTimeout) {
        TimeDuration shortest = TimeDuration.valueOf(electionTimeout.toMillis(), TimeUnit.MILLISECONDS);
        TimeDuration longest = TimeDuration.valueOf(2 * electionTimeout.toMillis(), TimeUnit.MILLISECONDS);
        Rpc.setTimeoutMin(properties, shortest);
        Rpc.setTimeoutMax(properties, longest);
        Rpc.setFirstElectionTimeoutMin(properties, shortest);
        Rpc.setFirstElectionTimeoutMax(properties, longest);
        // A leader that has not heard from a majority for this long steps down, and tells its callers that it does not
        // know what becomes of their messages.
        RaftServerConfigKeys.LeaderElection.setLeaderStepDownWaitTime(properties, longest);
        // How long a new replica may be silent while it takes over what the others have.
        RaftServerConfigKeys.setStagingTimeout(properties, TimeDuration.valueOf(30, TimeUnit.SECONDS));
        // By default, the engine shuts itself down for good once the process has paused for a minute.
        RaftServerConfigKeys.setCloseThreshold(properties, TimeDuration.valueOf(1, TimeUnit.DAYS));
        // By default, the engine keeps what it was sent for a minute, to know calls that are repeated. Here none are.
        RaftServerConfigKeys.RetryCache.setExpiryTime(properties, TimeDuration.ONE_SECOND);
    }

    /** Snapshots are mq's checkpoints, taken when mq takes them and never sent by the engine. */
    private static void snapshots(RaftProperties properties) {
        RaftServerConfigKeys.Snapshot.setAutoTriggerEnabled(properties, false);
        RaftServerConfigKeys.Snapshot.setTriggerWhenStopEnabled(properties, false);
        RaftServerConfigKeys.Snapshot.setTriggerWhenRemoveEnabled(properties, false);
        Log.Appender.setInstallSnapshotEnabled(properties, false);
        Log.setPurgeGap(properties, 1);
        // By default, a replica that is away keeps all others from purging. LogRetention says what followers need.
        Log.setPurgeUptoSnapshotIndex(properties, true);
    }
}
