package io.mq.core;

import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.fields;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noMethods;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaMethodCall;
import com.tngtech.archunit.core.importer.ImportOption.DoNotIncludeTests;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import io.mq.core.command.Command;
import io.mq.core.command.Tagged;
import io.mq.core.config.ConfigFile;
import io.mq.core.message.Packer;
import io.mq.core.queue.context.DamageReport;
import io.mq.core.queue.context.DamagedRecords;
import io.mq.core.queue.context.DeadLetter;
import io.mq.core.queue.context.Intake;
import io.mq.core.queue.context.KeyReader;
import io.mq.core.queue.context.PartitionStalls;
import io.mq.core.queue.context.QueueContext;
import io.mq.core.queue.context.StoredRecords;
import io.mq.core.queue.context.Subject;
import io.mq.core.queue.lease.Dispatcher;
import io.mq.core.queue.lease.KeyOwners;
import io.mq.core.queue.lease.Member;
import io.mq.core.queue.lease.Poll;
import io.mq.core.queue.scan.QueueScans;
import io.mq.core.queue.settle.Copier;
import io.mq.core.queue.settle.Settler;
import io.mq.core.session.auth.AuthorizationHeader;
import io.mq.core.session.auth.PasswordChecks;
import io.mq.core.session.auth.VerifiedHeaderCache;
import io.mq.core.session.quota.Accounts;
import io.mq.core.state.legacy.OldImages;
import io.mq.core.state.part.StateMachineOnly;
import io.mq.core.storage.cache.CacheEntry;
import io.mq.core.storage.cache.LogTail;
import io.mq.core.storage.cache.TailCache;
import io.mq.core.storage.segment.BatchScanner;
import io.mq.core.storage.segment.LogSegment;
import io.mq.core.storage.segment.SegmentIndexes;
import java.io.DataOutput;
import java.io.DataOutputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.time.Clock;
import java.time.Instant;
import java.util.Random;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.stream.Stream;

/** Enforces the dependencies between the core's packages, and restricts which packages may use which JDK APIs. */
@AnalyzeClasses(packages = "io.mq.core", importOptions = DoNotIncludeTests.class)
class ArchitectureTest {

    @ArchTest
    static final ArchRule limitsReportThemselves = SharedRules.LIMITS_REPORT_THEMSELVES;

    @ArchTest
    static final ArchRule errorPackageIsSelfContained = mayDependOn("error");

    @ArchTest
    static final ArchRule filePackageIsSelfContained = mayDependOn("file");

    @ArchTest
    static final ArchRule taskUsesOnlyAllowedPackages = mayDependOn("task", "error");

    @ArchTest
    static final ArchRule capacityUsesOnlyAllowedPackages = mayDependOn("capacity", "error");

    @ArchTest
    static final ArchRule deletionUsesOnlyAllowedPackages = mayDependOn("deletion", "task", "message");

    @ArchTest
    static final ArchRule planUsesOnlyAllowedPackages = mayDependOn("plan", "message", "error");

    @ArchTest
    static final ArchRule messageUsesOnlyAllowedPackages = mayDependOn("message", "error");

    @ArchTest
    static final ArchRule configUsesOnlyAllowedPackages = mayDependOn("config", "message", "access", "error");

    @ArchTest
    static final ArchRule memoryUsesOnlyAllowedPackages = mayDependOn("memory", "config", "error");

    @ArchTest
    static final ArchRule accessUsesOnlyAllowedPackages = classes()
            .that(resideInAPackage(pattern("access")))
            .should()
            .onlyDependOnClassesThat()
            .resideInAnyPackage(
                    "java..",
                    "javax.crypto..",
                    pattern("access"),
                    pattern("message"),
                    pattern("error"),
                    "at.favre.lib.crypto.bcrypt..");

    @ArchTest
    static final ArchRule repeatingUsesOnlyAllowedPackages = classes()
            .that(resideInAPackage(pattern("repeating")))
            .should()
            .onlyDependOnClassesThat()
            .resideInAnyPackage(
                    "java..",
                    pattern("repeating"),
                    pattern("error"),
                    "com.cronutils.parser",
                    "com.cronutils.model.field..");

    @ArchTest
    static final ArchRule commandUsesOnlyAllowedPackages = mayDependOn("command", "message", "access", "error");

    /** The codec would not store a tagged field of a nested record. */
    @ArchTest
    static final ArchRule onlyCommandsHaveTaggedFields = fields().that()
            .areAnnotatedWith(Tagged.class)
            .should()
            .beDeclaredInClassesThat()
            .implement(Command.class);

    @ArchTest
    static final ArchRule noCommandOverridesItsRequiredLevel = noMethods()
            .that()
            .areDeclaredInClassesThat()
            .implement(Command.class)
            .should()
            .haveName("requiredLevel");

    @ArchTest
    static final ArchRule encryptionUsesOnlyAllowedPackages =
            mayDependOn("encryption", "config", "message", "file", "error");

    @ArchTest
    static final ArchRule journalUsesOnlyAllowedPackages = mayDependOn("journal", "command", "file", "error");

    @ArchTest
    static final ArchRule storageUsesOnlyAllowedPackages = mayDependOn("storage", "task", "message", "file", "error");

    @ArchTest
    static final ArchRule stateUsesOnlyAllowedPackages =
            mayDependOn("state", "backlog", "filter", "storage", "command", "message", "access", "file", "error");

    @ArchTest
    static final ArchRule stateChangesOnlyThroughCommands = noClasses()
            .that()
            .resideOutsideOfPackage(pattern("state"))
            .should()
            .accessTargetWhere(DescribedPredicate.describe(
                    "the target is for the state machine only",
                    access -> access.getTarget().isAnnotatedWith(StateMachineOnly.class)));

    @ArchTest
    static final ArchRule checkpointUsesOnlyAllowedPackages =
            mayDependOn("checkpoint", "task", "state", "storage", "journal", "command", "message", "file");

    @ArchTest
    static final ArchRule readUsesOnlyAllowedPackages =
            mayDependOn("read", "state", "storage", "message", "file", "error");

    @ArchTest
    static final ArchRule recordsAreReadThroughLogReader = ReadRules.RECORDS_ARE_READ_THROUGH_LOG_READER;

    @ArchTest
    static final ArchRule failedReadsAreResults = ReadRules.FAILED_READS_ARE_RESULTS;

    @ArchTest
    static final ArchRule deliveryUsesOnlyAllowedPackages =
            mayDependOn("delivery", "read", "state", "filter", "storage", "encryption", "message", "file", "error");

    @ArchTest
    static final ArchRule backupUsesOnlyAllowedPackages = mayDependOn(
            "backup", "message", "deletion", "task", "objectstore", "checkpoint", "storage", "file", "error");

    @ArchTest
    static final ArchRule filterUsesOnlyAllowedPackages = mayDependOn("filter", "error");

    @ArchTest
    static final ArchRule backlogUsesOnlyAllowedPackages = mayDependOn("backlog", "command", "message");

    @ArchTest
    static final ArchRule queueUsesOnlyAllowedPackages = mayDependOn(
            "queue",
            "deletion",
            "task",
            "delivery",
            "read",
            "state",
            "backlog",
            "filter",
            "storage",
            "command",
            "message",
            "error");

    @ArchTest
    static final ArchRule searchUsesOnlyAllowedPackages =
            mayDependOn("search", "delivery", "read", "state", "filter", "storage", "message", "file", "error");

    @ArchTest
    static final ArchRule overviewUsesOnlyAllowedPackages =
            mayDependOn("overview", "queue", "cluster", "message", "error");

    @ArchTest
    static final ArchRule clusterUsesOnlyAllowedPackages = mayDependOn("cluster", "config", "error");

    @ArchTest
    static final ArchRule tlsUsesOnlyAllowedPackages = noClasses()
            .that()
            .resideInAPackage("io.mq.core.tls..")
            .should()
            .dependOnClassesThat(resideInAPackage("io.mq.core..")
                    .and(not(resideInAnyPackage("io.mq.core.tls..", "io.mq.core.config..", "io.mq.core.error.."))));

    @ArchTest
    static final ArchRule onlySessionsAndOfflineToolsDependOnTheBroker = noClasses()
            .that()
            .resideOutsideOfPackages(pattern("broker"), pattern("session"), pattern("offline"), pattern("recover"))
            .should()
            .dependOnClassesThat()
            .resideInAPackage("io.mq.core.broker..");

    @ArchTest
    static final ArchRule packagesAreFreeOfCycles =
            slices().matching("io.mq.core.(*)..").should().beFreeOfCycles();

    /**
     * The previous rule covers only top-level packages. This rule also forbids cycles among sub-packages, and between a
     * sub-package and its parent.
     */
    @ArchTest
    static final ArchRule subPackagesAreFreeOfCycles =
            slices().matching("io.mq.core.(**)").should().beFreeOfCycles();

    @ArchTest
    static final ArchRule queueInternalsStayInside = usedOnlyWithin(
            "queue",
            Copier.class,
            DamageReport.class,
            DamagedRecords.class,
            DeadLetter.class,
            Dispatcher.class,
            Intake.class,
            KeyOwners.class,
            KeyReader.class,
            Member.class,
            PartitionStalls.class,
            Poll.class,
            QueueContext.class,
            QueueScans.class,
            Settler.class,
            StoredRecords.class,
            Subject.class);

    @ArchTest
    static final ArchRule storageInternalsStayInside = usedOnlyWithin(
            "storage",
            BatchScanner.class,
            CacheEntry.class,
            LogSegment.class,
            LogTail.class,
            SegmentIndexes.class,
            TailCache.class);

    @ArchTest
    static final ArchRule sessionInternalsStayInside = usedOnlyWithin(
            "session", Accounts.class, AuthorizationHeader.class, PasswordChecks.class, VerifiedHeaderCache.class);

    @ArchTest
    static final ArchRule coreIsPlainJava = noClasses()
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage("jakarta..", "javax.sql..", "io.grpc..", "org.jgroups..", "java.sql..");

    @ArchTest
    static final ArchRule onlyTlsUsesJavaxNet = noClasses()
            .that()
            .resideOutsideOfPackage("io.mq.core.tls..")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("javax.net..");

    @ArchTest
    static final ArchRule onlyFileTouchesTheFileSystem = noClasses()
            .that()
            .resideOutsideOfPackage("io.mq.core.file")
            .and()
            // These two classes are exempt, because they only read configuration and TLS files, and store no data.
            .doNotHaveFullyQualifiedName(ConfigFile.class.getName())
            .and()
            .doNotHaveFullyQualifiedName("io.mq.core.tls.SettingFile")
            .should()
            .dependOnClassesThat()
            .belongToAnyOf(FileChannel.class, Files.class, java.io.File.class);

    @ArchTest
    static final ArchRule threadSleepIsNotUsed = noClasses().should().callMethodWhere(target("sleep", Thread.class));

    @ArchTest
    static final ArchRule wallClockIsNotReadDirectly = noClasses()
            .should()
            .callMethod(System.class, "currentTimeMillis")
            .orShould()
            .callMethod(Instant.class, "now")
            .orShould()
            .dependOnClassesThat()
            .belongToAnyOf(Clock.class);

    /**
     * Forbids calls that interrupt threads, because an interrupt during file I/O closes the channel for all threads.
     */
    @ArchTest
    static final ArchRule threadsAreNotInterrupted = noClasses()
            .should()
            .callMethodWhere(target("shutdownNow", ExecutorService.class))
            .orShould()
            .callMethodWhere(target("cancel", Future.class));

    @ArchTest
    static final ArchRule nothingRunsOnTheCommonPool = SharedRules.NOTHING_RUNS_ON_THE_COMMON_POOL;

    @ArchTest
    static final ArchRule deletionsNeedAReason = DeletionRule.RULE;

    @ArchTest
    static final ArchRule storedEnumsArePinned = StoredEnumRule.RULE;

    @ArchTest
    static final ArchRule nothingChangesTheJvm = SharedRules.NOTHING_CHANGES_THE_JVM;

    @ArchTest
    static final ArchRule oldDataIsReadAtTheEdge = SharedRules.OLD_DATA_IS_READ_AT_THE_EDGE;

    /** {@link OldImages} is exempt, because a node of the previous release needs its image during a rolling upgrade. */
    @ArchTest
    static final ArchRule oldFormatsAreNotWritten = noClasses()
            .that()
            .resideInAPackage("..legacy..")
            .and()
            .doNotBelongToAnyOf(OldImages.class)
            .should()
            .dependOnClassesThat()
            .belongToAnyOf(Packer.class, DataOutput.class, DataOutputStream.class, OutputStream.class)
            .orShould()
            .callMethodWhere(DescribedPredicate.describe(
                    "a buffer is written",
                    call -> call.getTargetOwner().isEquivalentTo(ByteBuffer.class)
                            && call.getName().startsWith("put")));

    @ArchTest
    static final ArchRule unseededRandomIsNotUsed = noClasses().should().callConstructor(Random.class);

    /** Allows a package to depend on the JDK, the batch format, the memory budget and its reports, itself and the given packages. */
    private static ArchRule mayDependOn(String from, String... to) {
        String[] allowed = Stream.concat(
                        Stream.of(
                                "java..",
                                "javax.crypto..",
                                "javax.management",
                                "io.mq.batch..",
                                pattern("memory"),
                                pattern("capacity"),
                                pattern(from)),
                        Stream.of(to).map(ArchitectureTest::pattern))
                .toArray(String[]::new);
        return classes()
                .that(resideInAPackage(pattern(from)))
                .should()
                .onlyDependOnClassesThat()
                .resideInAnyPackage(allowed);
    }

    /** Confines types that are public only so that the sub-packages of one package can share them. */
    private static ArchRule usedOnlyWithin(String parent, Class<?>... internals) {
        return noClasses()
                .that()
                .resideOutsideOfPackage(pattern(parent))
                .should()
                .dependOnClassesThat()
                .belongToAnyOf(internals);
    }

    private static String pattern(String packageName) {
        return "io.mq.core." + packageName + "..";
    }

    private static DescribedPredicate<JavaMethodCall> target(String method, Class<?> owner) {
        return DescribedPredicate.describe(
                "to " + owner.getSimpleName() + "." + method,
                call -> call.getTargetOwner().isAssignableTo(owner)
                        && call.getName().equals(method));
    }
}
