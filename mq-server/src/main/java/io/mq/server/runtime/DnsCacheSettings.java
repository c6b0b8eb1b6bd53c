package io.mq.server.runtime;

import java.security.Security;

/** Shortens the JVM's DNS cache times, because a restarted pod or host can come back with a different IP address. */
public final class DnsCacheSettings {

    /**
     * The JDK reads this key as a security property. grpc-java, including the copy in Ratis, reads it as a system
     * property.
     */
    private static final String TTL = "networkaddress.cache.ttl";

    private static final String NEGATIVE_TTL = "networkaddress.cache.negative.ttl";

    /**
     * How long successful lookups are cached. This is shorter than a pod restart, but long enough to keep lookups rare.
     */
    private static final String SECONDS = "5";

    /** The JDK's default cache time of failed lookups. Any other value was set by the operator and is kept. */
    private static final String JDK_NEGATIVE_SECONDS = "10";

    /** Failed lookups are cached only briefly, because the name of a starting node may not resolve at first. */
    private static final String NEGATIVE_SECONDS = "1";

    private DnsCacheSettings() {}

    /**
     * Sets the cache times unless the operator has set them. Must be called before the first DNS lookup, because the
     * JDK reads them only once.
     */
    public static void limit() {
        if (Security.getProperty(TTL) == null && System.getProperty("sun.net.inetaddr.ttl") == null) {
            Security.setProperty(TTL, SECONDS);
        }
        if (JDK_NEGATIVE_SECONDS.equals(Security.getProperty(NEGATIVE_TTL))) {
            Security.setProperty(NEGATIVE_TTL, NEGATIVE_SECONDS);
        }
        System.getProperties().putIfAbsent(TTL, SECONDS);
    }
}
