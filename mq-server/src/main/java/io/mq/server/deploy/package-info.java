/** Reads and prepares the archives to deploy: mq's EAR, and the user's applications, adapters and libraries. */
package io.mq.server.deploy;
