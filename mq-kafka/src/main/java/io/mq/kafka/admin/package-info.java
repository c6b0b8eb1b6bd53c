/** Serves Kafka's requests that create, change, delete and describe topics and their settings, at any node. */
package io.mq.kafka.admin;
