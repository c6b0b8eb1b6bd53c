package io.mq.core.config;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaField;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption.DoNotIncludeTests;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SettingsTest {

    /** Fails if a new group of settings is not registered in {@link Settings}. */
    @Test
    void everyDeclaredSettingIsRegistered() throws IllegalAccessException {
        List<Setting<?>> declared = new ArrayList<>();
        for (JavaClass type : new ClassFileImporter()
                .withImportOption(new DoNotIncludeTests())
                .importPackagesOf(Settings.class)) {
            for (JavaField field : type.getFields()) {
                if (field.getRawType().isEquivalentTo(Setting.class)
                        && field.getModifiers().contains(JavaModifier.STATIC)) {
                    declared.add((Setting<?>) field.reflect().get(null));
                }
            }
        }

        assertThat(Settings.all()).containsExactlyInAnyOrderElementsOf(declared);
    }

    @ParameterizedTest
    @CsvSource({
        "mq.addr, --addr, MQ_ADDR",
        "mq.cluster.tls.keystore-password-file, --cluster-tls-keystore-password-file,"
                + " MQ_CLUSTER_TLS_KEYSTORE_PASSWORD_FILE",
        "mq.limits.message-bytes-max, --limits-message-bytes-max, MQ_LIMITS_MESSAGE_BYTES_MAX"
    })
    void optionAndEnvironmentVariableAreDerivedFromKey(String key, String option, String variable) {
        Setting<?> setting = Settings.all().stream()
                .filter(each -> each.key().equals(key))
                .findFirst()
                .orElseThrow();
        assertThat(setting.option()).isEqualTo(option);
        assertThat(setting.variable()).isEqualTo(variable);
    }

    @Test
    void noTwoSettingsHaveTheSameOptionOrEnvironmentVariable() {
        assertThat(Settings.all()).extracting(Setting::option).doesNotHaveDuplicates();
        assertThat(Settings.all()).extracting(Setting::variable).doesNotHaveDuplicates();
    }
}
