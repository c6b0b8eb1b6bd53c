package io.mq.dist;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.mq.dist.Shell.Job;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * Installs the Debian package in a fake root directory, {@code $DPKG_ROOT}. The real maintainer scripts run, but the
 * programs that would change this machine are replaced by stubs that print their arguments.
 */
final class DebianRoot {
    private final Shell shell;

    private DebianRoot(Shell shell) {
        this.shell = shell;
    }

    /** Prepares a root with only the maintainer scripts. Skips the test if dpkg-deb is not installed. */
    static DebianRoot prepare(Shell shell, Path root) throws IOException {
        assumeTrue(shell.attempt("command -v dpkg-deb").status() == 0, "dpkg-deb is not installed");
        shell.export("DPKG_ROOT", Files.createDirectories(root));
        for (String program : List.of("adduser", "chown", "systemctl", "deb-systemd-helper", "deb-systemd-invoke")) {
            shell.define(program, "echo %s \"$@\" >&3".formatted(program));
        }
        shell.define("getent", "exit 2");
        shell.define("dpkg-statoverride", "exit 1");
        shell.run("dpkg-deb --control \"$DIST\"/mq_*_all.deb");
        return new DebianRoot(shell);
    }

    void install() throws IOException {
        shell.run("dpkg-deb --extract \"$DIST\"/mq_*_all.deb \"$DPKG_ROOT\"; ln -s \"$DPKG_ROOT/usr/bin/mq\" bin/mq");
        script("postinst configure");
    }

    /** Runs a maintainer script, and returns its output together with its calls to the stubs. */
    String script(String call) throws IOException {
        return shell.run("DEBIAN/" + call + " 3>&1");
    }

    /** Runs the command of the systemd unit, with the unit's working directory and environment. */
    Job startService() throws IOException {
        return shell.start("""
                unit() { sed -n "s/^$1=//p" "$DPKG_ROOT/lib/systemd/system/mq.service"; }
                cd "$DPKG_ROOT$(unit WorkingDirectory)"
                exec env $(unit Environment) "$DPKG_ROOT"$(unit ExecStart)
                """);
    }
}
