/** Keeps the libraries' log output short and free of secrets, without changing the server's log settings. */
package io.mq.cluster.logging;
