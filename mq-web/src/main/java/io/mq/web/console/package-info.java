/**
 * Serves the console's files, and tells browsers what pages may do with this node. The console itself is in
 * {@code src/main/webapp}, and has nothing but the public REST interface.
 */
package io.mq.web.console;
