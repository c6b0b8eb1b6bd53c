/** How topics, groups and nodes are doing: sampled from what the broker keeps anyway, with an hour of history. */
package io.mq.core.overview;
