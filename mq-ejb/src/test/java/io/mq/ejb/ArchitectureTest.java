package io.mq.ejb;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideOutsideOfPackages;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.core.importer.ImportOption.DoNotIncludeTests;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import io.mq.core.SharedRules;

/** Checks that this module follows the dependency rules in the architecture documentation. */
@AnalyzeClasses(packages = "io.mq.ejb", importOptions = DoNotIncludeTests.class)
class ArchitectureTest {

    @ArchTest
    static final ArchRule limitsReportThemselves = SharedRules.LIMITS_REPORT_THEMSELVES;

    @ArchTest
    static final ArchRule theCompositionRootDoesNotDependOnTheApis = noClasses()
            .should()
            .dependOnClassesThat(
                    resideInAnyPackage("io.mq.grpc..", "io.mq.web..", "io.mq.proto..", "io.grpc..", "jakarta.ws.rs.."));

    @ArchTest
    static final ArchRule onlyTheStoreKnowsSql = noClasses()
            .that()
            .resideOutsideOfPackage("io.mq.ejb.derby")
            .should()
            .dependOnClassesThat(resideInAnyPackage("java.sql..", "javax.sql..", "org.apache.derby.."));

    /** The launcher omits the SDK unless an S3 store is configured. */
    @ArchTest
    static final ArchRule onlyTheS3StoreNeedsTheAwsSdk = noClasses()
            .that()
            .resideOutsideOfPackage("io.mq.ejb.s3")
            .should()
            .dependOnClassesThat(resideInAnyPackage("io.mq.ejb.s3", "software.amazon..", "org.apache.hc.."));

    @ArchTest
    static final ArchRule theStoreKnowsNothingOfTheContainer = noClasses()
            .that()
            .resideInAPackage("io.mq.ejb.derby")
            .should()
            .dependOnClassesThat(resideInAnyPackage("jakarta..", "org.eclipse.microprofile..", "io.prometheus.."));

    @ArchTest
    static final ArchRule theStoreIsTheOnlyPublicDerbyClass = classes()
            .that()
            .resideInAPackage("io.mq.ejb.derby")
            .and()
            .arePublic()
            .should()
            .haveSimpleName("DerbyCheckpointStore");

    @ArchTest
    static final ArchRule onlyBeansAndHealthChecksKnowTheContainer = noClasses()
            .that()
            .haveSimpleNameNotEndingWith("Bean")
            .and()
            .doNotHaveSimpleName("HealthChecks")
            .should()
            .dependOnClassesThat(resideInAPackage("jakarta..")
                    .and(resideOutsideOfPackages("jakarta.json..", "jakarta.security.enterprise..")));

    @ArchTest
    static final ArchRule nothingRunsOnTheCommonPool = SharedRules.NOTHING_RUNS_ON_THE_COMMON_POOL;

    @ArchTest
    static final ArchRule nothingChangesTheJvm = SharedRules.NOTHING_CHANGES_THE_JVM;

    @ArchTest
    static final ArchRule oldDataIsReadAtTheEdge = SharedRules.OLD_DATA_IS_READ_AT_THE_EDGE;

    @ArchTest
    static final ArchRule packagesHaveNoCycles =
            slices().matching("io.mq.ejb.(*)..").should().beFreeOfCycles();
}
