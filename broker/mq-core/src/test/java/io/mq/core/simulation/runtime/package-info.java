/**
 * Runs unchanged multithreaded code deterministically. {@link io.mq.core.simulation.runtime.SimulationClassLoader}
 * redirects its threads, locks and timers to a {@link io.mq.core.simulation.runtime.Scheduler}.
 */
package io.mq.core.simulation.runtime;
