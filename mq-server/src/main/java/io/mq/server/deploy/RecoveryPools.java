package io.mq.server.deploy;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.ZipFile;
import org.w3c.dom.Document;
import org.w3c.dom.Element;
import org.w3c.dom.NodeList;

/**
 * Makes global copies of the XA pools in a WAR's resource descriptor. Recovery must end before the application starts,
 * but the application's own pools do not exist until then.
 */
public final class RecoveryPools {

    private static final List<String> DESCRIPTORS =
            List.of("WEB-INF/payara-resources.xml", "WEB-INF/glassfish-resources.xml");

    private RecoveryPools() {}

    /** Returns the asadmin commands that create the copies. */
    public static List<List<String>> commandsFor(WebApplication application) throws IOException {
        List<List<String>> commands = new ArrayList<>();
        for (Element pool : elementsOf(application)) {
            String name = "recovery/%s/%d-%s"
                    .formatted(
                            application.name(),
                            commands.size(),
                            Descriptors.applicationName(pool.getAttribute("name")));
            if (pool.getTagName().equals("jdbc-connection-pool")
                    && pool.getAttribute("res-type").equals("javax.sql.XADataSource")) {
                commands.add(create(
                        pool,
                        name,
                        "--restype=javax.sql.XADataSource",
                        "--datasourceclassname=" + pool.getAttribute("datasource-classname")));
                commands.add(List.of("create-jdbc-resource", "--connectionpoolid=" + name, name + "-resource"));
                // Recovery would skip an unreachable database, and lose the decisions that concern it.
                commands.add(List.of("ping-connection-pool", name));
            } else if (pool.getTagName().equals("connector-connection-pool")
                    && pool.getAttribute("transaction-support").matches("|XATransaction")) {
                commands.add(create(
                        pool,
                        name,
                        "--raname=" + pool.getAttribute("resource-adapter-name"),
                        "--connectiondefinition=" + pool.getAttribute("connection-definition-name")));
                commands.add(List.of("create-connector-resource", "--poolname=" + name, name + "-resource"));
            }
        }
        return commands;
    }

    private static List<String> create(Element pool, String name, String... options) {
        List<String> command = new ArrayList<>(List.of("create-" + pool.getTagName()));
        command.addAll(List.of(options));
        String properties = elements(pool.getElementsByTagName("property"))
                .filter(property -> !property.getAttribute("value").isEmpty())
                .map(property -> escape(property.getAttribute("name")) + "=" + escape(property.getAttribute("value")))
                .collect(Collectors.joining(":"));
        if (!properties.isEmpty()) {
            command.add("--property=" + properties);
        }
        command.add(name);
        return command;
    }

    private static String escape(String text) {
        return text.replaceAll("[\\\\:=\"]", "\\\\$0");
    }

    private static List<Element> elementsOf(WebApplication application) throws IOException {
        List<Element> all = new ArrayList<>();
        try (ZipFile war = new ZipFile(application.file().toFile())) {
            for (String descriptor : DESCRIPTORS) {
                Optional<Document> document = Descriptors.parse(war, descriptor);
                document.ifPresent(
                        found -> elements(found.getElementsByTagName("*")).forEach(all::add));
            }
        }
        return all;
    }

    private static Stream<Element> elements(NodeList nodes) {
        return IntStream.range(0, nodes.getLength()).mapToObj(i -> (Element) nodes.item(i));
    }
}
