/** Authentication of Kafka connections: SASL PLAIN, SASL OAUTHBEARER and client certificates. */
package io.mq.kafka.auth;
