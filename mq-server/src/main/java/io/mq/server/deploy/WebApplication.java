package io.mq.server.deploy;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.zip.ZipFile;

/**
 * A WAR that runs beside the broker. The launcher determines the context root itself, by Payara Micro's rules, because
 * mq must know it before the WAR is deployed.
 *
 * @param name the name in Payara, which is part of the application's JNDI names
 * @param contextRoot has a leading slash and no trailing slash
 */
public record WebApplication(Path file, String name, String contextRoot) {

    private static final String WEB_XML = "WEB-INF/web.xml";

    /** Payara reads only the first of these descriptors that exists. */
    private static final List<String> SERVER_DESCRIPTORS =
            List.of("WEB-INF/payara-web.xml", "WEB-INF/glassfish-web.xml", "WEB-INF/sun-web.xml");

    /** @param chosenRoot overrides the descriptors and the file name */
    static WebApplication read(Path file, Optional<String> chosenRoot) throws IOException {
        try (ZipFile war = new ZipFile(file.toFile())) {
            String name = Descriptors.moduleName(war, WEB_XML);
            String declaredRoot = name.equals("ROOT") ? "/" : findRoot(war).orElse(name);
            return new WebApplication(
                    file,
                    Descriptors.applicationName(name),
                    "/" + chosenRoot.orElse(declaredRoot).replaceAll("^/|/$", ""));
        }
    }

    private static Optional<String> findRoot(ZipFile war) throws IOException {
        Optional<String> portable = Descriptors.find(war, WEB_XML, "default-context-path");
        for (String descriptor : SERVER_DESCRIPTORS) {
            if (war.getEntry(descriptor) != null) {
                return Descriptors.find(war, descriptor, "context-root").or(() -> portable);
            }
        }
        return portable;
    }
}
