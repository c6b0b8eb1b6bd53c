/** A seeded simulation of the whole broker. See docs/explanation/simulator.md, and start at {@code Simulation}. */
package io.mq.core.simulation;
