package io.mq.core;

import static com.tngtech.archunit.base.DescribedPredicate.describe;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.lang.ArchRule;
import io.mq.batch.EncryptedBatch;
import io.mq.batch.RecordBatch;
import io.mq.core.storage.OffsetOutOfRangeException;
import io.mq.core.storage.SegmentLog;
import io.mq.core.storage.cache.SegmentNotCachedException;

/** Keeps the reading of stored records in the package {@code read}. */
final class ReadRules {

    /** Exempt are {@code LogEncryption}, which rewrites segments, and {@code Templates}, whose batches are in no log. */
    static final ArchRule RECORDS_ARE_READ_THROUGH_LOG_READER = noClasses()
            .that()
            .resideOutsideOfPackages("..core.read", "..core.storage..")
            .and()
            .doNotHaveSimpleName("LogEncryption")
            .and()
            .doNotHaveSimpleName("Templates")
            .should()
            .accessTargetWhere(describe("stored batches are read, decrypted or split", ReadRules::reads))
            .because("LogReader and BatchRecords handle encryption, damage, downloads and offsets");

    /** {@code Browser} is exempt: one listed message takes many reads, and any download ends the page. */
    static final ArchRule FAILED_READS_ARE_RESULTS = classes()
            .that(describe("catch a cache miss or a deleted offset", ReadRules::catchesFailedRead))
            .should()
            .resideInAPackage("..core.read")
            .orShould()
            .haveNameMatching(".*\\.Browser(\\$.*)?")
            .because("a ReadResult describes the outcome of a read");

    private ReadRules() {}

    private static boolean reads(JavaAccess<?> access) {
        JavaClass owner = access.getTargetOwner();
        return switch (access.getName()) {
            case "read", "readTail" -> owner.isEquivalentTo(SegmentLog.class);
            case "decrypt" -> owner.isEquivalentTo(EncryptedBatch.class);
            case "records" -> owner.isEquivalentTo(RecordBatch.class);
            default -> false;
        };
    }

    private static boolean catchesFailedRead(JavaClass type) {
        return type.getCodeUnits().stream()
                .flatMap(method -> method.getTryCatchBlocks().stream())
                .flatMap(block -> block.getCaughtThrowables().stream())
                .anyMatch(caught -> caught.isEquivalentTo(SegmentNotCachedException.class)
                        || caught.isEquivalentTo(OffsetOutOfRangeException.class));
    }
}
