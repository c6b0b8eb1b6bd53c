/**
 * Serves the console's files and sets the security headers for browsers. The console itself is in
 * {@code src/main/webapp} and uses only the public REST API.
 */
package io.mq.web.console;
