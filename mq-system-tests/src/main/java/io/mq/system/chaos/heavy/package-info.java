/**
 * {@code mq chaos --heavy}: legal operations with sizes and counts up to the limits, on a small heap, with kill -9 in
 * between.
 *
 * <p>{@link io.mq.system.chaos.heavy.HeavyRun} runs the rounds. In each, a few {@code Operation}s run side by side,
 * each as one {@code Application}, while a {@code Bystander} measures delays. What the server acknowledges becomes a
 * {@code Promise}, which is checked after the restart.
 */
package io.mq.system.chaos.heavy;
