package io.mq.server.secure;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class SecureReportTest {

    @Test
    void pathIsEscapedInJson() {
        SecureReport report = new SecureReport("title").ca(Path.of("/a \"b\"\\c\n/ca.pem"));

        assertThat(report.json())
                .isEqualTo("{\"user\":null,\"password\":null,\"ca\":\"/a \\\"b\\\"\\\\c\\n/ca.pem\"}\n");
    }

    @Test
    void reportSaysWhereTheRemainingTokensAreListed() {
        assertThat(new SecureReport("title").tokens("root", false).text())
                .contains("'mq access tokens'", "'mq user revoke-tokens root'");
    }

    @Test
    void reportHasOnlyPasswordAndNodeFileHasOnlyHash() {
        Administrator administrator =
                new Administrator("admin", Administrator.newPassword(), "HASH", "SCRAM HASH", false);

        assertThat(new SecureReport("title").administrator(administrator).text())
                .contains(administrator.password())
                .doesNotContain("HASH");
        assertThat(administrator.properties()).contains("HASH").doesNotContain(administrator.password());
        assertThat(administrator.password()).hasSizeGreaterThanOrEqualTo(24).isNotEqualTo(Administrator.newPassword());
    }
}
