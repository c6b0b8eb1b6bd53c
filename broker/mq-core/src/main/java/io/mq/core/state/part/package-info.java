/** What all parts of the state share: their interface, command dispatch, the listener and the feature level. */
package io.mq.core.state.part;
