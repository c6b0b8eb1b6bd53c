package io.mq.ejb;

import static com.tngtech.archunit.base.DescribedPredicate.describe;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideOutsideOfPackages;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.core.domain.JavaMethodCall;
import com.tngtech.archunit.core.importer.ImportOption.DoNotIncludeTests;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;

/** The arrows of the architecture page, as far as they begin in this module. */
@AnalyzeClasses(packages = "io.mq.ejb", importOptions = DoNotIncludeTests.class)
class ArchitectureTest {

    @ArchTest
    static final ArchRule theCompositionRootSeesNoEdge = noClasses()
            .should()
            .dependOnClassesThat(
                    resideInAnyPackage("io.mq.grpc..", "io.mq.web..", "io.mq.proto..", "io.grpc..", "jakarta.ws.rs.."));

    @ArchTest
    static final ArchRule onlyTheStoreKnowsSql = noClasses()
            .that()
            .resideOutsideOfPackage("io.mq.ejb.derby")
            .should()
            .dependOnClassesThat(resideInAnyPackage("java.sql..", "javax.sql..", "org.apache.derby.."));

    @ArchTest
    static final ArchRule theStoreKnowsNothingOfTheContainer = noClasses()
            .that()
            .resideInAPackage("io.mq.ejb.derby")
            .should()
            .dependOnClassesThat(resideInAnyPackage("jakarta..", "org.eclipse.microprofile..", "io.prometheus.."));

    @ArchTest
    static final ArchRule ofTheStoreOthersSeeNothingButTheStore = classes()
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
    static final ArchRule aNodeKnowsTheOthersByTheirPortAlone = noClasses()
            .that()
            .resideInAPackage("io.mq.ejb.cluster")
            .should()
            .dependOnClassesThat(resideInAnyPackage("io.mq.ejb.jgroups", "org.jgroups..", "org.apache.ratis.."));

    @ArchTest
    static final ArchRule theReplicatedLogKnowsNothingOfWhatANodeDecides = noClasses()
            .that()
            .resideInAnyPackage("io.mq.ejb.ratis", "io.mq.ejb.ratisfixes")
            .should()
            .dependOnClassesThat(resideInAnyPackage("io.mq.ejb.cluster", "io.mq.ejb.jgroups", "org.jgroups.."));

    /** Ratis needs that pool for every append of a follower. */
    @ArchTest
    static final ArchRule nothingRunsOnTheCommonPool = noClasses()
            .should()
            .callMethodWhere(describe("the common pool runs the task", ArchitectureTest::usesCommonPool));

    private static boolean usesCommonPool(JavaMethodCall call) {
        String name = call.getName();
        boolean isAsynchronous = call.getTargetOwner().isAssignableTo(CompletionStage.class)
                && (name.endsWith("Async") || name.equals("delayedExecutor"));
        boolean hasExecutor =
                call.getTarget().getRawParameterTypes().stream().anyMatch(type -> type.isAssignableTo(Executor.class));
        return (isAsynchronous && !hasExecutor)
                || Set.of("commonPool", "parallel", "parallelStream").contains(name);
    }

    @ArchTest
    static final ArchRule packagesHaveNoCycles =
            slices().matching("io.mq.ejb.(*)..").should().beFreeOfCycles();
}
