package io.mq.web.grizzly;

import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import org.glassfish.grizzly.http.server.HttpServerFilter;
import org.glassfish.grizzly.nio.transport.TCPNIOTransport;

/** Finds the parts of the launcher's HTTP listener. */
final class PayaraListener {

    /** The names of Payara's internal classes. They are unavailable at compile time, so they are used by reflection. */
    private static final String SERVICES = "org.glassfish.internal.api.Globals";

    private static final String CONFIG = "org.glassfish.grizzly.config.dom.NetworkConfig";
    private static final String HTTP = "com.sun.enterprise.v3.services.impl.GrizzlyService";

    private PayaraListener() {}

    static TCPNIOTransport transport() {
        return (TCPNIOTransport) invokeOnListener("getTransport");
    }

    static List<HttpServerFilter> filters() {
        Collection<?> filters = (Collection<?>) invokeOnListener("getFilters", HttpServerFilter.class);
        return filters.stream().map(HttpServerFilter.class::cast).toList();
    }

    private static Object invokeOnListener(String method, Object... arguments) {
        try {
            Object listener = call(service(CONFIG), "getNetworkListener", "http-listener");
            Object proxy = call(service(HTTP), "lookupNetworkProxy", listener);
            return call(call(proxy, "getUnderlyingListener"), method, arguments);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("mq does not support this version of Payara", e);
        }
    }

    private static Object service(String type) throws ReflectiveOperationException {
        ClassLoader server = HttpServerFilter.class.getClassLoader();
        return server.loadClass(SERVICES).getMethod("get", Class.class).invoke(null, server.loadClass(type));
    }

    private static Object call(Object target, String name, Object... arguments) throws ReflectiveOperationException {
        Method method = Arrays.stream(target.getClass().getMethods())
                .filter(each -> each.getName().equals(name) && each.getParameterCount() == arguments.length)
                .findFirst()
                .orElseThrow(() -> new NoSuchMethodException(name));
        return method.invoke(target, arguments);
    }
}
