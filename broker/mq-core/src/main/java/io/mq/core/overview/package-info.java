/**
 * Statistics on topics, groups and nodes, with one hour of history. They are sampled from values that the broker
 * already tracks.
 */
package io.mq.core.overview;
