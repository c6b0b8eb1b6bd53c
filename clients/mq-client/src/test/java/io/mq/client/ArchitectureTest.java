package io.mq.client;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideOutsideOfPackages;
import static com.tngtech.archunit.lang.conditions.ArchConditions.have;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noMembers;
import static com.tngtech.archunit.library.Architectures.layeredArchitecture;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaMember;
import com.tngtech.archunit.core.importer.ImportOption.DoNotIncludeTests;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;

/**
 * Enforces the client's package structure. The root package is not a layer, because its public types both use the
 * internal packages and are used by them.
 */
@AnalyzeClasses(packages = "io.mq.client", importOptions = DoNotIncludeTests.class)
class ArchitectureTest {

    @ArchTest
    static final ArchRule doesNotDependOnTheServer = noClasses()
            .should()
            .dependOnClassesThat(resideInAPackage("io.mq..")
                    .and(resideOutsideOfPackages(
                            "io.mq.client..", "io.mq.batch..", "io.mq.proto..", "io.mq.shaded..")));

    @ArchTest
    static final ArchRule publicApiExposesNoInternalTypes = noMembers()
            .that()
            .arePublic()
            .and()
            .areDeclaredInClassesThat(resideInAPackage("io.mq.client"))
            .should(have(DescribedPredicate.<JavaMember>describe(
                    "an internal type in their signature",
                    member -> member.getAllInvolvedRawTypes().stream()
                            .anyMatch(resideInAPackage("io.mq.client.internal..")
                                    .or(resideInAPackage("io.mq.shaded.."))))));

    @ArchTest
    static final ArchRule packagesDependOnlyOnLowerLayers = layeredArchitecture()
            .consideringOnlyDependenciesInLayers()
            .layer("transaction")
            .definedBy("io.mq.client.internal.transaction..")
            .layer("producer")
            .definedBy("io.mq.client.internal.producer..")
            .layer("consumer")
            .definedBy("io.mq.client.internal.consumer..")
            .layer("worker")
            .definedBy("io.mq.client.internal.worker..")
            .layer("stream")
            .definedBy("io.mq.client.internal.stream..")
            .layer("connection")
            .definedBy("io.mq.client.internal.connection..")
            .layer("tracing")
            .definedBy("io.mq.client.internal.tracing..")
            .layer("support")
            .definedBy("io.mq.client.internal.support..")
            .whereLayer("transaction")
            .mayNotBeAccessedByAnyLayer()
            .whereLayer("producer")
            .mayNotBeAccessedByAnyLayer()
            .whereLayer("consumer")
            .mayOnlyBeAccessedByLayers("transaction")
            .whereLayer("worker")
            .mayOnlyBeAccessedByLayers("transaction")
            .whereLayer("stream")
            .mayOnlyBeAccessedByLayers("producer", "consumer", "worker")
            .whereLayer("connection")
            .mayOnlyBeAccessedByLayers("transaction", "producer", "consumer", "worker", "stream")
            .whereLayer("tracing")
            .mayOnlyBeAccessedByLayers("transaction", "producer")
            .whereLayer("support")
            .mayOnlyBeAccessedByLayers("transaction", "producer", "consumer", "worker", "stream", "connection");

    @ArchTest
    static final ArchRule onlyHiddenTracingClassesUseOpenTelemetry = noClasses()
            .that()
            .arePublic()
            .or()
            .resideOutsideOfPackage("io.mq.client.internal.tracing")
            .should()
            .dependOnClassesThat(resideInAPackage("io.opentelemetry.."));

    @ArchTest
    static final ArchRule packagesHaveNoCycles =
            slices().matching("io.mq.client.internal.(*)..").should().beFreeOfCycles();
}
