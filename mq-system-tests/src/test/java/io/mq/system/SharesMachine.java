package io.mq.system;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Tag;

/**
 * Marks a test that the build runs beside another such test. It has one node at a time, which keeps one processor busy, and no
 * election or lease that a slow machine would upset.
 */
@Target({ElementType.TYPE, ElementType.METHOD})
@Retention(RetentionPolicy.RUNTIME)
@Tag("shares-machine")
public @interface SharesMachine {}
