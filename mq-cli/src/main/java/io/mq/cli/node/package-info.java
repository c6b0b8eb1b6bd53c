/** Which node is asked, as whom, and the asking over its public API. */
package io.mq.cli.node;
