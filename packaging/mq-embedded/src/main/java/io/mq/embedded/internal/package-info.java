/** Not API. Separates the broker's classes from the application's, and may use only the JDK. */
package io.mq.embedded.internal;
