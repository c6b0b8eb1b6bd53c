package io.mq.core;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaMethodCall;
import com.tngtech.archunit.lang.ArchRule;
import java.util.Properties;

/** Requires that every enum that is read by ordinal has its order pinned in {@code golden/enums.properties}. */
final class StoredEnumRule {

    private static final Properties PINNED = GoldenFiles.read("enums");

    static final ArchRule RULE = noClasses()
            .should()
            .callMethodWhere(DescribedPredicate.describe(
                    "an enum is unpacked that golden/enums.properties lacks", StoredEnumRule::unpacksUnpinnedEnum));

    private StoredEnumRule() {}

    private static boolean unpacksUnpinnedEnum(JavaMethodCall call) {
        return call.getName().equals("values")
                && call.getTargetOwner().isEnum()
                && !PINNED.containsKey(call.getTargetOwner().getName().replace("io.mq.", ""))
                && call.getOrigin().getMethodCallsFromSelf().stream()
                        .anyMatch(other -> other.getName().equals("nextOf"));
    }
}
