package io.mq.ra.outbound;

import jakarta.resource.spi.ConnectionRequestInfo;

/** The user that an application passes to the factory. Both values are null for the pool's own user. */
record Credentials(String user, String password) implements ConnectionRequestInfo {
    @Override
    public String toString() {
        return "user " + user;
    }
}
