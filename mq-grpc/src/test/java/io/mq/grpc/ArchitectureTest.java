package io.mq.grpc;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.Architectures.layeredArchitecture;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.importer.ImportOption.DoNotIncludeTests;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import io.mq.core.SharedRules;
import io.mq.core.broker.Broker;
import io.mq.grpc.auth.AuthInterceptor;
import io.mq.grpc.flow.OutboundFlow;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;

/** Enforces the dependency rules of the architecture page that involve this module. */
@AnalyzeClasses(packages = "io.mq.grpc", importOptions = DoNotIncludeTests.class)
class ArchitectureTest {

    @ArchTest
    static final ArchRule limitsReportThemselves = SharedRules.LIMITS_REPORT_THEMSELVES;

    @ArchTest
    static final ArchRule nothingChangesTheJvm = SharedRules.NOTHING_CHANGES_THE_JVM;

    @ArchTest
    static final ArchRule oldDataIsReadAtTheEdge = SharedRules.OLD_DATA_IS_READ_AT_THE_EDGE;

    @ArchTest
    static final ArchRule doesNotDependOnTheEjbOrRestModules = noClasses()
            .should()
            .dependOnClassesThat(resideInAnyPackage("io.mq.ejb..", "io.mq.cluster..", "io.mq.web..", "jakarta.ws.rs.."))
            .as("the gRPC API should depend on neither the composition root nor the REST API");

    @ArchTest
    static final ArchRule dependsOnlyOnTheCoreBatchAndProtoModules = noClasses()
            .should()
            .dependOnClassesThat(resideInAPackage("io.mq..")
                    .and(resideInAnyPackage("io.mq.grpc..", "io.mq.core..", "io.mq.batch..", "io.mq.proto..")
                            .negate()));

    @ArchTest
    static final ArchRule onlyTheEntryPointsKnowTheContainer = noClasses()
            .that()
            .doNotHaveSimpleName("GrpcServerBean")
            .and()
            .doNotHaveSimpleName("WarmUpExtension")
            .should()
            .dependOnClassesThat(resideInAPackage("jakarta.."));

    /** The layers below the broker are internal to it. */
    @ArchTest
    static final ArchRule doesNotBypassTheBroker = noClasses()
            .should()
            .dependOnClassesThat(resideInAnyPackage(
                    "io.mq.core.journal..",
                    "io.mq.core.storage..",
                    "io.mq.core.state..",
                    "io.mq.core.checkpoint..",
                    "io.mq.core.file.."));

    /** Sessions perform the authorization checks, so calls must not bypass them. */
    @ArchTest
    static final ArchRule accessesBrokerServicesOnlyThroughSessions = noClasses()
            .should()
            .callMethodWhere(DescribedPredicate.describe(
                    "the target is a service accessor of the broker",
                    call -> call.getTargetOwner().isEquivalentTo(Broker.class)
                            && List.of(
                                            "topics",
                                            "publisher",
                                            "batchPublisher",
                                            "reader",
                                            "groups",
                                            "consumers",
                                            "queues",
                                            "cluster",
                                            "accessEntries")
                                    .contains(call.getName())));

    /**
     * Every dependent stage of a future must specify an executor. Otherwise the stage runs on the common pool or on the
     * thread that completes the future, which is often the journal thread. {@code Inbox} and {@code OutboundFlow} are
     * exempt, because their stages do very little work. {@code AuthInterceptor} may call {@code handle}, because its
     * future is already complete.
     */
    @ArchTest
    static final ArchRule everyContinuationNamesItsExecutor = noClasses()
            .that()
            .doNotHaveFullyQualifiedName("io.mq.grpc.publish.Inbox")
            .and()
            .doNotBelongToAnyOf(OutboundFlow.class)
            .should()
            .callMethodWhere(DescribedPredicate.describe(
                    "that continues a future without an executor",
                    call -> call.getTargetOwner().isAssignableTo(CompletionStage.class)
                            && call.getName()
                                    .matches("(then|when|handle|exceptionally|accept|apply|run|supply|delayed).*")
                            && !(call.getOriginOwner().isEquivalentTo(AuthInterceptor.class)
                                    && call.getName().equals("handle"))
                            && call.getTarget().getRawParameterTypes().stream()
                                    .noneMatch(type -> type.isEquivalentTo(Executor.class))));

    @ArchTest
    static final ArchRule errorsBecomeStatusesInOnePlace = noClasses()
            .that()
            .doNotHaveSimpleName("StatusMapping")
            .should()
            .dependOnClassesThat(resideInAPackage("com.google.rpc.."));

    @ArchTest
    static final ArchRule packagesDependOnlyOnLowerLayers = layeredArchitecture()
            .consideringOnlyDependenciesInLayers()
            .layer("warmup")
            .definedBy("io.mq.grpc.warmup..")
            .layer("root")
            .definedBy("io.mq.grpc")
            .layer("service")
            .definedBy("io.mq.grpc.service..")
            .layer("publish")
            .definedBy("io.mq.grpc.publish..")
            .layer("consume")
            .definedBy("io.mq.grpc.consume..")
            .layer("forward")
            .definedBy("io.mq.grpc.forward..")
            .layer("auth")
            .definedBy("io.mq.grpc.auth..")
            .layer("flow")
            .definedBy("io.mq.grpc.flow..")
            .layer("wire")
            .definedBy("io.mq.grpc.wire..")
            .layer("transport")
            .definedBy("io.mq.grpc.transport..")
            .whereLayer("warmup")
            .mayNotBeAccessedByAnyLayer()
            .whereLayer("root")
            .mayOnlyBeAccessedByLayers("warmup")
            .whereLayer("service")
            .mayOnlyBeAccessedByLayers("root")
            .whereLayer("publish")
            .mayOnlyBeAccessedByLayers("root", "service")
            .whereLayer("consume")
            .mayOnlyBeAccessedByLayers("root", "service")
            .whereLayer("forward")
            .mayOnlyBeAccessedByLayers("root", "service", "publish", "consume")
            .whereLayer("auth")
            .mayOnlyBeAccessedByLayers("root", "service", "publish", "consume", "forward")
            .whereLayer("flow")
            .mayOnlyBeAccessedByLayers("root", "service", "publish", "consume", "forward", "auth")
            .whereLayer("wire")
            .mayOnlyBeAccessedByLayers("root", "service", "publish", "consume", "forward", "auth", "flow")
            .whereLayer("transport")
            .mayOnlyBeAccessedByLayers("warmup", "root", "service", "publish", "consume", "forward", "auth", "flow");

    /** The pattern makes every package a slice, including the root package. */
    @ArchTest
    static final ArchRule packagesHaveNoCycles =
            slices().matching("io.mq.(**)").should().beFreeOfCycles();
}
