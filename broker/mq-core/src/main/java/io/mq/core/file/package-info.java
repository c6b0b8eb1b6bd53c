/** A file system abstraction, which lets tests check each durability rule by injecting disk failures. */
package io.mq.core.file;
