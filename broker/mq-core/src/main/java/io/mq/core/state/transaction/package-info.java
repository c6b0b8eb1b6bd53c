/** Unfinished transactions and their transactors. The handlers change several parts, so they are one package up. */
package io.mq.core.state.transaction;
