/** Reads the state that earlier releases stored, and writes it for 0.6.0 until the feature level is raised. */
package io.mq.core.state.legacy;
