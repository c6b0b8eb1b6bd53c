package io.mq.dist;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the Debian maintainer scripts for installation, upgrade and removal. */
class DebianScriptsIT {
    private Shell shell;
    private Path root;
    private DebianRoot debian;

    @BeforeEach
    void prepare(@TempDir Path home) throws IOException {
        shell = new Shell(home);
        root = home.resolve("root");
        debian = DebianRoot.prepare(shell, root);
        Files.createDirectories(root.resolve("run/systemd/system"));
    }

    @Test
    void installCreatesUserAndDirectoryBeforeStartingService() throws IOException {
        assertThat(debian.script("postinst configure"))
                .containsSubsequence(
                        "adduser --system", "chown mq:mq", " enable mq.service", "daemon-reload", "restart mq.service");
        assertThat(Files.getPosixFilePermissions(root.resolve("var/lib/mq")))
                .isEqualTo(PosixFilePermissions.fromString("rwxr-x---"));
    }

    @Test
    void nothingIsStartedWithoutSystemd() throws IOException {
        Files.delete(root.resolve("run/systemd/system"));

        assertThat(debian.script("postinst configure")).doesNotContain("systemctl", "restart");
    }

    @Test
    void upgradeKeepsExistingUserOwnershipAndDisabledService() throws IOException {
        shell.define("getent", "exit 0");
        shell.define("dpkg-statoverride", "exit 0");
        shell.define("deb-systemd-helper", "echo \"$@\" >&3; [ \"$2\" != was-enabled ]");

        assertThat(debian.script("prerm upgrade 9")).isEmpty();
        assertThat(debian.script("postinst configure 0.1")).doesNotContain("adduser", "chown", "enable mq.service");
    }

    @Test
    void removeStopsServiceAndPurgeKeepsData() throws IOException {
        Path data = Files.createDirectories(root.resolve("var/lib/mq/data"));

        assertThat(debian.script("prerm remove")).contains("stop mq.service");
        assertThat(debian.script("postrm remove")).contains("daemon-reload");
        assertThat(debian.script("postrm purge")).contains("purge mq.service", "are kept");
        assertThat(data).exists();
    }

    @Test
    void purgeKeepsOnlySettingsThatHoldAMasterKey() throws IOException {
        Path settings = Files.createDirectories(root.resolve("etc/mq")).resolve("mq.properties");
        Path kept = settings.resolveSibling("mq.properties.removed");
        Files.writeString(
                settings,
                "#mq.encryption.master-key = 00\nmq.encryption.master-key =\nmq.encryption.master-key-file = /key\n");
        debian.script("postrm remove");
        assertThat(kept).doesNotExist();

        Files.writeString(settings, "mq.encryption.master-key = 5a5a\n");
        debian.script("postrm remove");
        debian.script("postinst configure");
        assertThat(kept).as("after a reinstallation").doesNotExist();

        debian.script("postrm remove");
        Files.delete(settings);
        assertThat(debian.script("postrm purge")).contains("The master key is kept");
        assertThat(kept).content().contains("5a5a");

        Files.writeString(settings, "mq.encryption.master-key = 6b6b\n");
        debian.script("postrm remove");
        assertThat(kept).content().contains("6b6b");
        assertThat(kept.resolveSibling("mq.properties.removed.~1~")).content().contains("5a5a");
    }
}
