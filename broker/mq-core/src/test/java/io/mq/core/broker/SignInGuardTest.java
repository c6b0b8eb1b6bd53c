package io.mq.core.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mq.core.access.AccessPolicy;
import io.mq.core.access.SignIn;
import io.mq.core.access.User;
import io.mq.core.config.AccessSettings;
import io.mq.core.config.Configuration;
import io.mq.core.file.NioDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SignInGuardTest {

    private static final String OFF = "mq.access.sign-in=off";

    private final NioDisk disk = new NioDisk();
    private final AccessPolicy policy = new AccessPolicy();

    @TempDir
    private Path root;

    private Configuration configuration(String... lines) {
        Map<String, String> settings = new HashMap<>(Map.of("mq.data-dir", root.toString()));
        for (String line : lines) {
            String[] parts = line.split("=", 2);
            settings.put(parts[0], parts[1]);
        }
        return Configuration.read(settings.keySet(), key -> Optional.ofNullable(settings.get(key)));
    }

    private void start(String... settings) throws IOException {
        SignInGuard.check(disk, configuration(settings));
        SignInGuard.opened(disk, configuration(settings), policy);
    }

    private void assertStartsOnlyWithSetting() throws IOException {
        assertThatThrownBy(this::start).hasMessageContainingAll("mq secure", "mq.access.sign-in");
        start(OFF);
        assertThatThrownBy(this::start).hasMessageContaining("mq.access.sign-in");
        start("mq.access.scram=true");
    }

    private void addUser(String origin) {
        policy.put(new User("admin", Optional.empty(), Optional.empty(), Set.of("admin"), origin).toEntry());
    }

    @ParameterizedTest
    @ValueSource(strings = {"mq.access.sign-in=required", "mq.access.sign-in=optional", "mq.access.scram=true"})
    void nodeThatHasUsedSignInDoesNotStartOpenByDefault(String setting) throws IOException {
        start(setting);

        assertStartsOnlyWithSetting();
    }

    @ParameterizedTest
    @ValueSource(strings = {"audit", "restored-with-users"})
    void directoryThatOlderVersionProtectedDoesNotStartOpenByDefault(String trace) throws IOException {
        Files.createFile(root.resolve(trace));

        assertStartsOnlyWithSetting();
    }

    @Test
    void administratorFromMqSecureRevealsThatTheNodeWasSecured() throws IOException {
        addUser("4711");

        assertStartsOnlyWithSetting();
    }

    @Test
    void userCreatedOnOpenNodeDoesNotPreventItsStart() throws IOException {
        addUser("");

        start();
        start(OFF);

        assertThat(SignInGuard.blocks(disk, root, configuration())).isFalse();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "mq.access.jwt.issuer=https://sso.example.com",
                "mq.access.jwt.keys=keys.json",
                "mq.tls.client-authority=ca.pem",
                "mq.access.first-administrator-file=first-administrator.properties",
                "mq.access.scram=true"
            })
    void wayToSignInMakesItRequiredUnlessTheModeIsSet(String way) {
        assertThat(configuration(way).get(AccessSettings.SIGN_IN)).isEqualTo(SignIn.REQUIRED);
        assertThat(configuration(way, OFF).signIn()).contains(SignIn.OFF);
        assertThat(configuration(way, "mq.access.sign-in=optional").signIn()).contains(SignIn.OPTIONAL);
    }

    @Test
    void emptyOrFalseSettingIsNoWayToSignIn() {
        assertThat(configuration("mq.access.jwt.issuer=", "mq.tls.client-authority=", "mq.access.scram=false")
                        .signIn())
                .isEmpty();
    }
}
