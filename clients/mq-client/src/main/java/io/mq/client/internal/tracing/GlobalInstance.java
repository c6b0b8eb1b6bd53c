package io.mq.client.internal.tracing;

import io.opentelemetry.api.GlobalOpenTelemetry;
import io.opentelemetry.context.Context;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;

/**
 * Tells whether {@link GlobalOpenTelemetry#get} is safe to call. If no instance is set yet, that method installs a
 * no-op instance, and the application's later call to {@code set} throws.
 */
final class GlobalInstance {

    private static final String AGENT_PACKAGE = "io.opentelemetry.javaagent.";

    /** The API's private field that holds the instance, or null if the field is inaccessible. */
    private static final VarHandle FIELD = findField();

    private GlobalInstance() {}

    /** Returns whether the application or the Java agent provides an instance. */
    static boolean isAvailable() {
        return isSetByApplication() || isReportedByApi() || isAgentActive();
    }

    /** Reads one field without locking, so it is cheap enough to call for each message. */
    static boolean isSetByApplication() {
        return FIELD != null && FIELD.getVolatile() != null;
    }

    private static VarHandle findField() {
        try {
            return MethodHandles.privateLookupIn(GlobalOpenTelemetry.class, MethodHandles.lookup())
                    .unreflectVarHandle(GlobalOpenTelemetry.class.getDeclaredField("globalOpenTelemetry"));
        } catch (ReflectiveOperationException | SecurityException e) {
            return null;
        }
    }

    private static boolean isReportedByApi() {
        try {
            return (Boolean) GlobalOpenTelemetry.class.getMethod("isSet").invoke(null);
        } catch (ReflectiveOperationException e) {
            // Versions before 1.57 lack the method.
            return false;
        }
    }

    /** The agent rewrites {@code get()} instead of setting the field. */
    private static boolean isAgentActive() {
        try {
            Class.forName(AGENT_PACKAGE + "OpenTelemetryAgent", false, null);
        } catch (ClassNotFoundException e) {
            // Leave Context untouched: after its first use, the application can no longer wrap its storage.
            return false;
        }
        // An agent may be attached but disabled. An active one replaces the implementation of Context.
        return Context.current().getClass().getName().startsWith(AGENT_PACKAGE);
    }
}
