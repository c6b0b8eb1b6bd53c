package io.mq.ejb.derby;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.DriverManager;
import org.apache.derby.iapi.jdbc.AutoloadedDriver;
import org.apache.derby.iapi.services.property.PropertyUtil;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

@Isolated
class DerbySystemTest {

    @Test
    void engineIgnoresTheSettingsOfAnotherDerbyAndLeavesNothingBehind(@TempDir Path directory) throws Exception {
        Path otherLog = Files.writeString(directory.resolve("other.log"), "from another engine");
        DerbySystem.stop();
        System.setProperty("derby.stream.error.file", otherLog.toString());
        System.setProperty("derby.system.durability", "test");
        try {
            DerbySystem.start(directory);

            assertThat(PropertyUtil.getSystemProperty("derby.system.durability"))
                    .isNull();
            assertThat(PropertyUtil.getSystemProperty("derby.storage.pageCacheSize"))
                    .isEqualTo("200");
            assertThat(ManagementFactory.getPlatformMBeanServer().getDomains()).doesNotContain("org.apache.derby");
        } finally {
            DerbySystem.stop();
            System.clearProperty("derby.stream.error.file");
            System.clearProperty("derby.system.durability");
        }

        assertThat(otherLog).hasContent("from another engine");
        assertThat(DriverManager.drivers()).noneMatch(AutoloadedDriver.class::isInstance);
        await().until(() -> Thread.getAllStackTraces().keySet().stream()
                .noneMatch(thread -> thread.getName().startsWith("derby.")));
    }
}
