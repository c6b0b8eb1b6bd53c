package io.mq.jms;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideOutsideOfPackages;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.core.importer.ImportOption.DoNotIncludeTests;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;

@AnalyzeClasses(packages = "io.mq.jms", importOptions = DoNotIncludeTests.class)
class ArchitectureTest {

    @ArchTest
    static final ArchRule usesOnlyTheClientsPublicApi = noClasses()
            .should()
            .dependOnClassesThat(resideInAPackage("io.mq..")
                    .and(resideOutsideOfPackages("io.mq.jms..", "io.mq.client", "io.mq.batch")));

    /** The root package is exempt, because its public types both use the internal packages and are used by them. */
    @ArchTest
    static final ArchRule packagesHaveNoCycles =
            slices().matching("io.mq.jms.internal.(*)..").should().beFreeOfCycles();

    /** The resource adapter builds contexts on its own pooled connections. */
    @ArchTest
    static final ArchRule simplifiedApiWorksOnAnyConnection = noClasses()
            .that()
            .resideInAPackage("io.mq.jms.internal.context")
            .should()
            .dependOnClassesThat(resideInAPackage("io.mq..")
                    .and(resideOutsideOfPackages(
                            "io.mq.jms.internal.context", "io.mq.jms.internal.message", "io.mq.jms.internal.spi")));

    @ArchTest
    static final ArchRule adapterInterfacesExposeNoImplementation = noClasses()
            .that()
            .resideInAPackage("io.mq.jms.internal.spi")
            .should()
            .dependOnClassesThat(resideInAPackage("io.mq..").and(resideOutsideOfPackages("io.mq.jms.internal.spi")));
}
