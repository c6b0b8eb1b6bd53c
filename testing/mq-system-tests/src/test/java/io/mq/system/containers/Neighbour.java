package io.mq.system.containers;

import jakarta.servlet.ServletException;
import jakarta.servlet.annotation.WebServlet;
import jakarta.servlet.http.HttpServlet;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.logging.LogManager;
import java.util.logging.Logger;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.management.JMException;
import javax.management.ObjectName;

/** Another application on mq's server. It reports the state that all applications share, one item per line. */
@WebServlet("/*")
public class Neighbour extends HttpServlet {

    private static final long serialVersionUID = 1L;

    /** Matches the thread names and class names of mq and its libraries. */
    private static final Pattern MQ =
            Pattern.compile("(?i)^mq-|^io\\.mq\\.(?!system)|grpc|netty|ratis|jgroups|derby|prometheus|HttpClient-");

    @Override
    protected void doGet(HttpServletRequest request, HttpServletResponse response)
            throws IOException, ServletException {
        try {
            Stream<?> items = switch (request.getPathInfo()) {
                case "/properties" -> System.getProperties().entrySet().stream();
                case "/logging" -> logSettings();
                case "/listeners" -> listenerHooks();
                case "/threads" ->
                    Thread.getAllStackTraces().keySet().stream()
                            .filter(Neighbour::isOfMq)
                            .map(Thread::getName);
                case "/class-loaders" -> mqClassLoaders();
                default -> throw new ServletException("there is no report " + request.getPathInfo());
            };
            items.forEach(response.getWriter()::println);
        } catch (ReflectiveOperationException | JMException e) {
            throw new ServletException(e);
        }
    }

    private static boolean isOfMq(Thread thread) {
        return Stream.concat(
                        Stream.of(thread.getName(), thread.getClass().getName()),
                        Stream.of(thread.getStackTrace()).map(StackTraceElement::getClassName))
                .anyMatch(MQ.asPredicate());
    }

    private static Stream<String> logSettings() {
        LogManager logs = LogManager.getLogManager();
        return Collections.list(logs.getLoggerNames()).stream()
                .map(logs::getLogger)
                .filter(Objects::nonNull)
                .flatMap(Neighbour::settingsOf);
    }

    private static Stream<String> settingsOf(Logger logger) {
        // Loggers are created on demand, so omit a level that comes from the server's logging.properties.
        String configured = LogManager.getLogManager().getProperty(logger.getName() + ".level");
        return Stream.concat(Stream.of(logger.getLevel(), logger.getFilter()), Stream.of(logger.getHandlers()))
                .filter(setting -> setting != null && !setting.toString().equals(configured))
                .map(setting -> logger.getName() + " " + setting);
    }

    /** Lists the filters, probes and handlers of Grizzly's listeners. Only reflection reaches Payara's internal classes. */
    private static Stream<String> listenerHooks() throws ReflectiveOperationException {
        List<Object> hooks = new ArrayList<>();
        Object grizzly = service("com.sun.enterprise.v3.services.impl.GrizzlyService");
        Object config = service("org.glassfish.grizzly.config.dom.NetworkConfig");
        for (Object listener : (List<?>) call(call(config, "getNetworkListeners"), "getNetworkListener")) {
            if (!call(listener, "getEnabled").equals("true")) {
                continue;
            }
            Object underlying = call(call(grizzly, "lookupNetworkProxy", listener), "getUnderlyingListener");
            for (Object filter : (List<?>) call(call(underlying, "getTransport"), "getProcessor")) {
                hooks.add(filter);
                if (filter.getClass().getName().equals("org.glassfish.grizzly.http.server.HttpServerFilter")) {
                    hooks.add(call(filter, "getHttpHandler"));
                    Collections.addAll(hooks, (Object[]) call(call(filter, "getMonitoringConfig"), "getProbes"));
                }
            }
        }
        return hooks.stream().map(hook -> hook.getClass().getName());
    }

    /** Returns a line for each copy of the broker's class that survives a full GC. */
    private static Stream<String> mqClassLoaders() throws JMException {
        String broker = "io.mq.core.broker.Broker";
        System.gc();
        Object hierarchy = ManagementFactory.getPlatformMBeanServer()
                .invoke(
                        new ObjectName("com.sun.management:type=DiagnosticCommand"),
                        "vmClassHierarchy",
                        new Object[] {new String[] {broker}},
                        new String[] {String[].class.getName()});
        return hierarchy.toString().lines().filter(line -> line.contains(broker));
    }

    private static Object service(String type) throws ReflectiveOperationException {
        return Class.forName("org.glassfish.internal.api.Globals")
                .getMethod("get", Class.class)
                .invoke(null, Class.forName(type));
    }

    private static Object call(Object target, String name, Object... arguments) throws ReflectiveOperationException {
        for (Method method : target.getClass().getMethods()) {
            if (method.getName().equals(name) && method.getParameterCount() == arguments.length) {
                return method.invoke(target, arguments);
            }
        }
        throw new NoSuchMethodException(name);
    }
}
