package io.mq.system.deploy;

import static io.mq.system.deploy.LaunchedNode.export;
import static org.assertj.core.api.Assertions.assertThat;

import io.mq.testkit.process.ServerOptions;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.jboss.shrinkwrap.api.ShrinkWrap;
import org.jboss.shrinkwrap.api.spec.EnterpriseArchive;
import org.jboss.shrinkwrap.api.spec.WebArchive;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A failed deployment must end the start with status 1 and its cause, after the broker has been closed. */
class FailedDeploymentIT {

    static final String CAUSE = "the price list is missing";

    @TempDir
    private Path directory;

    @ParameterizedTest
    @ValueSource(classes = {FailingBean.class, FailingFilter.class})
    void failedApplicationEndsTheStart(Class<?> failing) throws IOException {
        WebArchive war = ShrinkWrap.create(WebArchive.class, "shop.war").addClass(failing);

        assertStartFails("shop.war", ServerOptions.in(directory), "--deploy", export(war, directory));
    }

    @Test
    void failedModuleOfTheEarEndsTheStart() throws IOException {
        EnterpriseArchive ear =
                ShrinkWrap.createFromZipFile(EnterpriseArchive.class, new File(System.getProperty("mq.system.ear")));
        ear.getAsType(WebArchive.class, "/mq-web.war").addClass(FailingListener.class);

        assertStartFails("mq.ear", ServerOptions.in(directory).with("io.mq.server.ear", export(ear, directory)));
    }

    private static void assertStartFails(String archive, ServerOptions options, String... more) throws IOException {
        try (LaunchedNode node = LaunchedNode.launch(options, more)) {
            String output = node.awaitOutcome();

            assertThat(output).doesNotContain(" is ready after ");
            assertThat(node.process().exitValue()).isEqualTo(1);
            assertThat(output.lines())
                    .last()
                    .asString()
                    .startsWith("mq: cannot deploy " + archive)
                    .contains(CAUSE);
        }
        try (Stream<Path> files = Files.walk(options.dataDirectory())) {
            assertThat(files.map(file -> file.getFileName().toString()))
                    .as("the broker's database, whose lock file remains after an unclean exit")
                    .contains("service.properties")
                    .doesNotContain("db.lck");
        }
    }
}
