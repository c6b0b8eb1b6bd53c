package io.mq.web;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.Architectures.layeredArchitecture;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.core.importer.ImportOption.DoNotIncludeTests;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import io.mq.core.SharedRules;

@AnalyzeClasses(packages = "io.mq.web", importOptions = DoNotIncludeTests.class)
class ArchitectureTest {

    @ArchTest
    static final ArchRule limitsReportThemselves = SharedRules.LIMITS_REPORT_THEMSELVES;

    @ArchTest
    static final ArchRule nothingRunsOnTheCommonPool = SharedRules.NOTHING_RUNS_ON_THE_COMMON_POOL;

    @ArchTest
    static final ArchRule nothingChangesTheJvm = SharedRules.NOTHING_CHANGES_THE_JVM;

    @ArchTest
    static final ArchRule oldDataIsReadAtTheEdge = SharedRules.OLD_DATA_IS_READ_AT_THE_EDGE;

    @ArchTest
    static final ArchRule packagesHaveNoCycles =
            slices().matching("io.mq.(**)").should().beFreeOfCycles();

    @ArchTest
    static final ArchRule onlyOnePackageUsesGrizzly = noClasses()
            .that()
            .resideOutsideOfPackage("io.mq.web.grizzly")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("org.glassfish.grizzly..");

    /** The packages {@code request} and {@code transport} are below all these layers, so any layer may use them. */
    @ArchTest
    static final ArchRule dependenciesPointDownwards = layeredArchitecture()
            .consideringAllDependencies()
            .layer("root")
            .definedBy("io.mq.web")
            .layer("filter")
            .definedBy("io.mq.web.filter")
            .layer("forward")
            .definedBy("io.mq.web.forward")
            .layer("resource")
            .definedBy("io.mq.web.resource")
            .layer("representation")
            .definedBy("io.mq.web.representation")
            .layer("grizzly")
            .definedBy("io.mq.web.grizzly")
            .layer("console")
            .definedBy("io.mq.web.console")
            .layer("response")
            .definedBy("io.mq.web.response")
            .layer("problem")
            .definedBy("io.mq.web.problem")
            .whereLayer("root")
            .mayNotBeAccessedByAnyLayer()
            .whereLayer("filter")
            .mayOnlyBeAccessedByLayers("root", "grizzly")
            .whereLayer("forward")
            .mayOnlyBeAccessedByLayers("root", "grizzly", "filter")
            .whereLayer("resource")
            .mayOnlyBeAccessedByLayers("root", "grizzly", "filter", "forward")
            .whereLayer("representation")
            .mayOnlyBeAccessedByLayers("root", "grizzly", "filter", "forward", "resource")
            .whereLayer("grizzly")
            .mayOnlyBeAccessedByLayers("root")
            .whereLayer("console")
            .mayOnlyBeAccessedByLayers("root", "grizzly", "filter")
            .whereLayer("response")
            .mayOnlyBeAccessedByLayers("root", "grizzly", "filter", "forward", "resource", "representation")
            .whereLayer("problem")
            .mayOnlyBeAccessedByLayers("root", "grizzly", "filter", "forward", "resource", "representation");
}
