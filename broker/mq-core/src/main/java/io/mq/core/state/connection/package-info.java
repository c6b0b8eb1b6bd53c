/** Connection records and their claims. */
package io.mq.core.state.connection;
