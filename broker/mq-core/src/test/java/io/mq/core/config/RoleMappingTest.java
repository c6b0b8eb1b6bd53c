package io.mq.core.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RoleMappingTest {

    @Test
    void namesMayContainAnyCharacter() {
        RoleMapping mapping = RoleMapping.parse(
                "ops=operator, ops = consumer,/shop/dev team=viewer, \"cn=a \"\"b\"\",ou=groups\" = admin,");

        assertThat(mapping.byProviderRole())
                .isEqualTo(Map.of(
                        "ops", Set.of("operator", "consumer"),
                        "/shop/dev team", Set.of("viewer"),
                        "cn=a \"b\",ou=groups", Set.of("admin")));
    }

    @Test
    void unmappedRoleGrantsNothing() {
        assertThat(RoleMapping.parse("").rolesOf("admin")).isEmpty();
        assertThat(RoleMapping.parse("ops=admin").rolesOf("admin")).isEmpty();
    }

    @Test
    void roleMayKeepANameThatResemblesABuiltInRole() {
        assertThat(RoleMapping.parse("viewers=viewers").rolesOf("viewers")).containsExactly("viewers");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            admin                  | has no pair
            ops=viewer,consumer    | has no pair
            cn=ops,ou=groups=admin | in double quotes
            a=viewer b=admin       | has no pair
            a=viewer, =admin       | has no pair
            "ops=admin             | has no pair
            ops=                   | has no pair
            ops=*                  | invalid role
            ops=veiwer             | did you mean
            ops=admin operator     | one pair for each role
            """)
    void ambiguousOrMisspelledMappingIsRefused(String text, String complaint) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> RoleMapping.parse(text))
                .withMessageContaining(complaint);
    }
}
