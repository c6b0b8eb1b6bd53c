/**
 * The state of a queue group in one partition, and the rules by which commands change that state. This code is
 * deterministic: it reads no clock, disk or configuration. Replicas and replays must reach the same state, so changing
 * a rule requires a new command type.
 */
package io.mq.core.backlog;
