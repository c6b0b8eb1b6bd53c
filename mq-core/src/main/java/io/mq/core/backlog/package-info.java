/**
 * What a queue group has yet to do in one partition, and the rules by which commands change that. Nothing here asks a clock, a disk or
 * a setting. Replicas and replays have to agree, so a rule that changes needs a new command type.
 */
package io.mq.core.backlog;
