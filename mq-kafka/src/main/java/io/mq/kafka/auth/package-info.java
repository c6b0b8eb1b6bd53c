/** Authentication of Kafka connections: SASL PLAIN, SCRAM and OAUTHBEARER, and client certificates. */
package io.mq.kafka.auth;
