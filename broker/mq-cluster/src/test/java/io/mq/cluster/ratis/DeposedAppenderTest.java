package io.mq.cluster.ratis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.mq.cluster.ratis.ReplicaGroup.Replica;
import java.lang.reflect.Method;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.ratis.server.leader.LogAppender;
import org.apache.ratis.server.protocol.TermIndex;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a log appender that builds one more request after its leader has stepped down. */
@Tag("slow")
class DeposedAppenderTest {

    @Test
    void snapshotRequestDoesNotClaimTheSuccessorsTerm(@TempDir Path directory) throws Exception {
        try (ReplicaGroup group = ReplicaGroup.start(directory)) {
            Replica deposed = group.leader();
            long term = deposed.info().getCurrentTerm();
            LogAppender appender = anyAppender(deposed);

            group.handOverTo(group.othersThan(deposed).get(0));
            await().atMost(Duration.ofMinutes(1)).until(() -> deposed.info().getCurrentTerm() > term);

            assertThat(appender.newInstallSnapshotNotificationRequest(TermIndex.valueOf(term, 1))
                            .getLeaderTerm())
                    .isEqualTo(term);
        }
    }

    private static LogAppender anyAppender(Replica leader) throws Exception {
        Optional<?> state = (Optional<?>) call(call(leader.division(), "getRole"), "getLeaderState");
        Stream<?> appenders = (Stream<?>) call(state.orElseThrow(), "getLogAppenders");
        return (LogAppender) appenders.findAny().orElseThrow();
    }

    private static Object call(Object target, String name) throws ReflectiveOperationException {
        Method method = target.getClass().getDeclaredMethod(name);
        method.setAccessible(true);
        return method.invoke(target);
    }
}
