/** Decodes protobuf payloads with a descriptor set that the user supplies. */
package io.mq.cli.protobuf;
