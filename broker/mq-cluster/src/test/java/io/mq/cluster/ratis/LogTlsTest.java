package io.mq.cluster.ratis;

import static io.mq.core.journal.RecordingStateMachine.command;
import static org.assertj.core.api.Assertions.assertThat;

import io.mq.core.tls.LiveCertificates;
import io.mq.core.tls.TestAuthority;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.RaftConfigKeys;
import org.apache.ratis.client.RaftClient;
import org.apache.ratis.client.RaftClientConfigKeys;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.grpc.GrpcTlsConfig;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.retry.RetryPolicies;
import org.apache.ratis.rpc.SupportedRpcType;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.thirdparty.io.grpc.StatusRuntimeException;
import org.apache.ratis.thirdparty.io.netty.util.ReferenceCountUtil;
import org.apache.ratis.util.TimeDuration;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that with TLS, the Raft port accepts only certificates from the cluster's CA. */
@Tag("slow")
@Execution(ExecutionMode.CONCURRENT)
class LogTlsTest {

    private static final Duration SOON = Duration.ofSeconds(60);

    @TempDir
    private static Path authorities;

    @TempDir
    private Path directory;

    private static TestAuthority ourAuthority;
    private static TestAuthority foreignAuthority;
    private static Optional<LiveCertificates> ours;
    private static Optional<LiveCertificates> foreign;

    @BeforeAll
    static void create() throws Exception {
        ourAuthority = TestAuthority.create(authorities.resolve("ours"));
        ours = ourAuthority.certificates();
        foreignAuthority = TestAuthority.create(authorities.resolve("foreign"));
        foreign = foreignAuthority.certificatesOfStranger(ours.orElseThrow());
    }

    /** Returns whether the replica responds to a client with these certificates. */
    private static boolean isAnswered(RaftPeer replica, Optional<LiveCertificates> certificates) throws IOException {
        RaftProperties properties = new RaftProperties();
        RaftConfigKeys.Rpc.setType(properties, SupportedRpcType.GRPC);
        RaftClientConfigKeys.Rpc.setRequestTimeout(
                properties, TimeDuration.valueOf(SOON.toSeconds(), TimeUnit.SECONDS));
        Parameters parameters = new Parameters();
        certificates.ifPresent(given -> GrpcConfigKeys.TLS.setConf(
                parameters, new GrpcTlsConfig(given.keyManager(), given.trustManager(), true)));
        try (RaftClient client = RaftClient.newBuilder()
                .setProperties(properties)
                .setParameters(parameters)
                .setRetryPolicy(RetryPolicies.noRetry())
                .setRaftGroup(RaftGroup.valueOf(RaftGroupId.randomId(), replica))
                .build()) {
            return client.getGroupManagementApi(replica.getId()).list().isSuccess();
        } catch (IOException | StatusRuntimeException e) {
            return false;
        }
    }

    @Test
    void raftPortAcceptsOnlyCertificatesFromClusterCa() throws Exception {
        try (ReplicaGroup group = ReplicaGroup.start(directory, ours)) {
            assertThat(group.leader().journal().submit(command("shared"))).succeedsWithin(SOON);
            group.awaitAgreement("shared");
            for (ReplicaGroup.Replica replica : group.running()) {
                RaftPeer peer = replica.node().self();
                assertThat(isAnswered(peer, ours)).isTrue();
                assertThat(isAnswered(peer, foreign)).isFalse();
                assertThat(isAnswered(peer, Optional.empty())).isFalse();
            }
        }
    }

    @Test
    void reloadedCertificatesApplyToNewConnections() throws Exception {
        TestAuthority authority = TestAuthority.create(directory.resolve("old"));
        TestAuthority next = foreignAuthority;
        Optional<LiveCertificates> live = authority.certificates();
        Optional<LiveCertificates> old = authority.certificates();
        try (ReplicaGroup group = ReplicaGroup.start(directory.resolve("data"), live)) {
            RaftPeer peer = group.leader().node().self();
            assertThat(isAnswered(peer, next.certificates())).isFalse();

            authority.replaceBy(next);
            live.orElseThrow().refresh();

            assertThat(isAnswered(peer, next.certificates())).isTrue();
            assertThat(isAnswered(peer, old)).isFalse();
            assertThat(group.leader().journal().submit(command("still shared"))).succeedsWithin(SOON);
            group.awaitAgreement("still shared");
        }
    }

    /** Otherwise an application server could not unload mq's classes. */
    @Test
    void closingReleasesNativeTlsContexts() throws Exception {
        RaftServer server;
        try (ReplicaGroup group = ReplicaGroup.start(directory, ours)) {
            server = group.leader().node().server();
        }

        assertThat(server.getFactory())
                .extracting("serverTls", "clientTls")
                .allSatisfy(context ->
                        assertThat(ReferenceCountUtil.refCnt(context)).isZero());
    }

    @ParameterizedTest
    @ValueSource(strings = {"accept", "dial"})
    void raftPortAcceptsTlsAndPlaintextDuringMigration(String stage) throws Exception {
        try (ReplicaGroup group = ReplicaGroup.start(directory, ourAuthority.certificatesAt(stage))) {
            assertThat(group.leader().journal().submit(command("mixed"))).succeedsWithin(SOON);

            RaftPeer peer = group.leader().node().self();
            assertThat(isAnswered(peer, Optional.empty())).isTrue();
            assertThat(isAnswered(peer, ours)).isTrue();
            assertThat(isAnswered(peer, foreign)).isFalse();
        }
    }
}
