package io.mq.web;

import com.tngtech.archunit.core.importer.ImportOption.DoNotIncludeTests;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import io.mq.core.SharedRules;

@AnalyzeClasses(packages = "io.mq.web", importOptions = DoNotIncludeTests.class)
class ArchitectureTest {

    @ArchTest
    static final ArchRule nothingRunsOnTheCommonPool = SharedRules.NOTHING_RUNS_ON_THE_COMMON_POOL;
}
