/**
 * What the launcher's commands share: the runtime directory, access to the core's classes, startup results and stop
 * signals.
 */
package io.mq.server.runtime;
