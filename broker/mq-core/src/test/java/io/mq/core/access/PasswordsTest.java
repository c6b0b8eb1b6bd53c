package io.mq.core.access;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class PasswordsTest {

    private static boolean matches(String password, String hash) {
        return Passwords.matches(password.toCharArray(), hash);
    }

    @Test
    void onlyCorrectPasswordMatches() {
        String hash = Passwords.hash("correct horse".toCharArray());
        assertThat(hash).doesNotContain("correct").isNotEqualTo(Passwords.hash("correct horse".toCharArray()));
        assertThat(matches("correct horse", hash)).isTrue();
        assertThat(matches("correct horsf", hash)).isFalse();
        assertThat(matches("", hash)).isFalse();
    }

    @Test
    void longPasswordIsNotTruncated() {
        String hash = Passwords.hash("x".repeat(100).toCharArray());
        assertThat(matches("x".repeat(100), hash)).isTrue();
        assertThat(matches("x".repeat(99), hash)).isFalse();
    }

    @Test
    void composedAndDecomposedUnicodePasswordsMatch() {
        assertThat(matches("cafe\u0301", Passwords.hash("café".toCharArray()))).isTrue();
    }
}
