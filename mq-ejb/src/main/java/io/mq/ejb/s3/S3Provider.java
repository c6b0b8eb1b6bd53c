package io.mq.ejb.s3;

import io.mq.core.objectstore.ObjectStore;
import io.mq.core.objectstore.S3Config;

/** Provides the S3 store to the core through {@link java.util.ServiceLoader}. */
public final class S3Provider implements S3Config.Provider {

    @Override
    public ObjectStore open(S3Config config) {
        return new S3ObjectStore(config);
    }
}
