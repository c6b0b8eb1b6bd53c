package io.mq.ra;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideOutsideOfPackages;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.core.importer.ImportOption.DoNotIncludeTests;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;

@AnalyzeClasses(packages = "io.mq.ra", importOptions = DoNotIncludeTests.class)
class ArchitectureTest {

    @ArchTest
    static final ArchRule usesOnlyWhatTheProviderOffersToAdapters = noClasses()
            .should()
            .dependOnClassesThat(resideInAPackage("io.mq..")
                    .and(resideOutsideOfPackages(
                            "io.mq.ra..", "io.mq.jms", "io.mq.jms.internal.spi", "io.mq.jms.internal.context")));

    @ArchTest
    static final ArchRule packagesHaveNoCycles =
            slices().matching("io.mq.(**)").should().beFreeOfCycles();

    @ArchTest
    static final ArchRule onlyTheRootUsesInboundDelivery = noClasses()
            .that()
            .resideOutsideOfPackages("io.mq.ra", "io.mq.ra.inbound")
            .should()
            .dependOnClassesThat(resideInAnyPackage("io.mq.ra.inbound"));
}
