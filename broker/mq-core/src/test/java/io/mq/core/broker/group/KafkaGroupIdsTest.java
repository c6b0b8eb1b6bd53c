package io.mq.core.broker.group;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mq.core.broker.BrokerFixture;
import io.mq.core.command.kafka.CoordinatorEpoch;
import io.mq.core.command.kafka.MembershipRecord;
import io.mq.core.delivery.KafkaMembers;
import io.mq.core.error.Failures;
import io.mq.core.error.Reason;
import io.mq.core.message.group.KafkaGroupId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class KafkaGroupIdsTest {

    private static final KafkaGroupId ID = KafkaGroupId.of("back:billing");

    private BrokerFixture fixture;

    @BeforeEach
    void start(@TempDir Path directory) {
        fixture = new BrokerFixture(directory);
        fixture.start();
        fixture.create("t", 1);
    }

    @AfterEach
    void stop() throws IOException {
        fixture.close();
    }

    private KafkaGroupIds ids() {
        return fixture.broker().groups().kafka().ids();
    }

    private CoordinatorEpoch elect() {
        return fixture.broker().groups().kafka().elect(0).join();
    }

    private String idAfterSweeps(int count) {
        for (int i = 0; i < count; i++) {
            fixture.passTime(KafkaMembers.EMPTY_GROUP_LIFETIME.multipliedBy(i));
            ids().sweep().join();
        }
        return ids().idOf(ID.name());
    }

    @Test
    void idLastsAsLongAsTheGroupsOffsets() throws IOException {
        ids().claim(elect(), ID).join();
        fixture.broker().groups().commit(ID.name(), "t", 0, 0, "").join();
        fixture.restart();
        assertThat(idAfterSweeps(2)).isEqualTo(ID.text());

        fixture.deleteWithoutPreparation("t");
        assertThat(idAfterSweeps(2)).isEqualTo(ID.name());
        fixture.restart();
        assertThat(idAfterSweeps(0)).isEqualTo(ID.name());
    }

    @Test
    void claimBetweenTwoSweepsKeepsTheIdForTheCommitThatFollows() {
        CoordinatorEpoch coordinator = elect();
        ids().claim(coordinator, ID).join();
        assertThat(idAfterSweeps(1)).isEqualTo(ID.text());
        fixture.passTime(KafkaMembers.EMPTY_GROUP_LIFETIME);
        ids().claim(coordinator, ID).join();
        assertThat(idAfterSweeps(1)).isEqualTo(ID.text());
    }

    @Test
    void idLastsWhileTheCoordinatorMayListTheEmptyGroup() {
        ids().claim(elect(), ID).join();
        ids().sweep().join();
        fixture.passTime(KafkaMembers.EMPTY_GROUP_LIFETIME.minusSeconds(1));
        assertThat(idAfterSweeps(1)).isEqualTo(ID.text());
    }

    @Test
    void storedMembershipKeepsTheId() {
        CoordinatorEpoch coordinator = elect();
        ids().claim(coordinator, ID).join();
        var record = new MembershipRecord(MembershipRecord.keyPrefix(ID.name()), 0, ByteBuffer.allocate(1));
        fixture.broker().groups().kafka().write(coordinator, List.of(record)).join();
        assertThat(idAfterSweeps(2)).isEqualTo(ID.text());
    }

    @Test
    void deposedCoordinatorStoresNoId() {
        CoordinatorEpoch deposed = elect();
        elect();
        assertThatThrownBy(() -> ids().claim(deposed, ID).join())
                .matches(failure -> Failures.hasReason(failure, Reason.COMMIT_FENCED));
    }
}
