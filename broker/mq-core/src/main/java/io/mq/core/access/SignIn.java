package io.mq.core.access;

/** The authentication mode of a node. */
public enum SignIn {
    /** Callers are not authenticated, and all operations are allowed. */
    OFF,
    /** Callers who send credentials are subject to the rules. Anonymous callers have all permissions. */
    OPTIONAL,
    /** Every caller must authenticate. */
    REQUIRED
}
