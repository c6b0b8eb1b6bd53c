package io.mq.server.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mq.server.runtime.StartupFailedException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class UserArchivesTest {

    @TempDir
    private Path directory;

    private String war(String name, String descriptor, String content) throws IOException {
        byte[] war = Jars.of(Map.of("WEB-INF/" + descriptor, content.getBytes(StandardCharsets.UTF_8)));
        return Files.write(directory.resolve(name), war).toString();
    }

    private String war(String name) throws IOException {
        return war(name, "web.xml", "<web-app/>");
    }

    private static String rootOf(String deployment) throws StartupFailedException {
        return UserArchives.read(List.of(deployment), List.of(), List.of())
                .applications()
                .get(0)
                .contextRoot();
    }

    private static void assertRefused(int exitStatus, String message, String... deployments) {
        assertThatThrownBy(() -> UserArchives.read(List.of(deployments), List.of(), List.of()))
                .hasMessageContaining(message)
                .isInstanceOfSatisfying(
                        StartupFailedException.class,
                        e -> assertThat(e.exitStatus()).isEqualTo(exitStatus));
    }

    @ParameterizedTest
    @CsvSource({
        "web.xml, <a/>, /shop-1.0",
        "web.xml, <a><module-name>store</module-name></a>, /store",
        "web.xml, <a xmlns='urn:ee'><default-context-path>/apis</default-context-path></a>, /apis",
        "payara-web.xml, <a><context-root> a/b/ </context-root></a>, /a/b",
        "payara-web.xml, <a><!-- <context-root>/old</context-root> --></a>, /shop-1.0",
        "glassfish-web.xml, <!DOCTYPE a SYSTEM 'missing.dtd'><a><context-root>/b</context-root></a>, /b"
    })
    void contextRootComesFromTheOptionOrDescriptorOrFileName(String descriptor, String content, String root)
            throws Exception {
        String war = war("shop-1.0.war", descriptor, content);

        assertThat(rootOf(war)).isEqualTo(root);
        assertThat(rootOf(war + ":/chosen")).isEqualTo("/chosen");
    }

    @Test
    void unusableContextRootsAreRefused() throws IOException {
        assertRefused(2, "mq's own paths", war("ROOT.war"));
        assertRefused(2, "mq's own paths", war("console.war"));
        assertRefused(2, "mq's own paths", war("a.war") + ":/api/v1/topics");
        assertRefused(2, "must consist of", war("a,b.war"));
        assertRefused(2, "must consist of", war("a.war") + ":/a/../api");
    }

    @Test
    void contextRootsAndNamesMustBeDistinct() throws IOException {
        assertRefused(2, "already used by", war("a.war"), war("b.war") + ":/a");
        assertRefused(2, "name 'a'", war("a.war"), war("a.war") + ":/b");
        assertRefused(2, "name 'mq'", war("mq.war"));
    }

    @Test
    void adapterIsNamedByItsDescriptor() throws Exception {
        byte[] descriptor = "<a><module-name>mq-ra</module-name></a>".getBytes(StandardCharsets.UTF_8);
        Path rar = Files.write(directory.resolve("mq-ra-1.0.rar"), Jars.of(Map.of("META-INF/ra.xml", descriptor)));

        assertThat(UserArchives.read(List.of(rar.toString()), List.of(), List.of())
                        .adapters())
                .containsExactly(new AdapterArchive(rar, "mq-ra"));
        assertRefused(2, "name 'mq-ra'", rar.toString(), war("mq-ra.war"));
    }

    @Test
    void onlyXaPoolsAreCopiedForRecovery() throws IOException {
        String war = war("a.war", "glassfish-resources.xml", """
                <resources>
                  <jdbc-connection-pool name="plain" res-type="javax.sql.DataSource"/>
                  <connector-connection-pool name="local" transaction-support="LocalTransaction"/>
                  <connector-connection-pool name="xa" resource-adapter-name="mq-ra" connection-definition-name="F">
                    <property name="url" value="host:1?tls=true"/>
                  </connector-connection-pool>
                </resources>""");

        assertThat(RecoveryPools.commandsFor(WebApplication.read(Path.of(war), Optional.empty())))
                .map(command -> String.join(" ", command))
                .containsExactly(
                        "create-connector-connection-pool --raname=mq-ra --connectiondefinition=F --property=url=host\\:1?tls\\=true recovery/a/0-xa",
                        "create-connector-resource --poolname=recovery/a/0-xa recovery/a/0-xa-resource");
    }

    @Test
    void missingAndBrokenFilesAreRefused() throws IOException {
        assertRefused(2, "no readable file", directory.resolve("missing.war").toString());
        assertRefused(2, "needs a .war or .rar file", war("a.ear"));
        assertRefused(1, "WEB-INF/web.xml", war("a.war", "web.xml", "<web-app>"));
        assertRefused(
                1,
                "not a valid archive",
                Files.writeString(directory.resolve("b.war"), "text").toString());
        Path library = Files.writeString(directory.resolve("users.jar"), "text");
        assertThatThrownBy(() -> UserArchives.read(List.of(), List.of(), List.of(library)))
                .hasMessageContaining("users.jar is not a valid archive");
    }
}
