/**
 * The S3 object store. The AWS SDK is on the class path only if an S3 store is configured, so no other package may
 * refer to this one.
 */
package io.mq.ejb.s3;
