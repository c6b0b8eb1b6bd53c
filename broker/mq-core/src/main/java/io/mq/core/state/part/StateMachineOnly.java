package io.mq.core.state.part;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Target;

/**
 * Marks a method that changes the state, and is public only for the state's other packages. All other code must submit
 * a command instead, or the replicas would diverge. {@code ArchitectureTest} enforces this.
 */
@Documented
@Target(ElementType.METHOD)
public @interface StateMachineOnly {}
