/** The form of the state in a checkpoint: tables, their columns, complete images and deltas. */
package io.mq.core.state.table;
