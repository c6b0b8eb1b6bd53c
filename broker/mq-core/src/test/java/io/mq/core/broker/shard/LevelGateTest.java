package io.mq.core.broker.shard;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

import io.mq.core.cluster.KnownLeadership;
import io.mq.core.cluster.NodeAddresses;
import io.mq.core.command.BarrierCommand;
import io.mq.core.command.FeatureLevels;
import io.mq.core.error.BrokerException;
import io.mq.core.error.Reason;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class LevelGateTest {

    private final ShardDataFixture shard = ShardDataFixture.ofShard(0);
    private final KnownLeadership election = new KnownLeadership();
    private final AtomicInteger levelOfNodes = new AtomicInteger(FeatureLevels.NEWEST);
    private LevelGate gate;

    @BeforeEach
    void beginAtTheFirstLevel() {
        shard.data().state().level().clear();
        gate = new LevelGate(0, shard.data(), election, levelOfNodes::get);
    }

    @AfterEach
    void close() throws IOException {
        shard.close();
    }

    @Test
    void electedNodeLeadsOnceItHasRaisedTheShard() {
        AtomicBoolean wasToldToLead = new AtomicBoolean();
        gate.onChange(() -> wasToldToLead.compareAndSet(false, gate.isLeading()));

        election.update(true, Optional.empty());

        await().untilTrue(wasToldToLead);
        assertThat(level()).isEqualTo(FeatureLevels.NEWEST);
    }

    @Test
    void runningNodeOfAnOlderReleasePreventsTheRaise() {
        levelOfNodes.set(FeatureLevels.OLDEST_WRITTEN - 1);
        election.update(true, Optional.empty());

        gate.step().join();

        assertThat(level()).isEqualTo(FeatureLevels.FIRST);
        assertThat(gate.isLeading()).isFalse();
        assertThat(gate.isLagging()).isTrue();
    }

    @Test
    void followerRaisesOnlyBesideThePreviousReleaseAndOnlyToItsLevel() {
        election.update(false, Optional.of(new NodeAddresses("n2", "", "")));
        gate.step().join();
        assertThat(level()).isEqualTo(FeatureLevels.FIRST);

        levelOfNodes.set(FeatureLevels.OLDEST_WRITTEN);
        gate.step().join();

        assertThat(level()).isEqualTo(FeatureLevels.OLDEST_WRITTEN);
        assertThat(gate.isLagging()).isFalse();
    }

    @Test
    void dryRunAsksForARetryInsteadOfAnUpgrade() {
        Shards shards = new Shards(List.of(new Shard(0, shard.data(), gate)), true);

        assertThatExceptionOfType(BrokerException.class)
                .isThrownBy(() -> DryRun.check(shards, run -> run.submitToCatalog(new BarrierCommand())))
                .returns(Reason.NOT_LEADER, BrokerException::reason);
    }

    private int level() {
        return shard.data().state().featureLevel();
    }
}
