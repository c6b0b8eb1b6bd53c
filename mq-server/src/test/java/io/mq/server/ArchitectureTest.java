package io.mq.server;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.core.importer.ImportOption.DoNotIncludeTests;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;

@AnalyzeClasses(packages = "io.mq.server", importOptions = DoNotIncludeTests.class)
class ArchitectureTest {

    @ArchTest
    static final ArchRule packagesAreFreeOfCycles =
            slices().matching("io.mq.(**)").should().beFreeOfCycles();

    @ArchTest
    static final ArchRule launcherDoesNotUseTheCore = noClasses()
            .should()
            .dependOnClassesThat()
            .resideInAPackage("io.mq.core..")
            .because("the core is not on the class path of the server's jar");
}
