package io.mq.server;

import java.io.IOException;
import java.io.InputStream;
import java.io.StringReader;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import javax.xml.parsers.DocumentBuilder;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.parsers.ParserConfigurationException;
import org.xml.sax.InputSource;
import org.xml.sax.SAXException;
import org.xml.sax.helpers.DefaultHandler;

/**
 * A WAR that runs beside the broker. The launcher determines the context root itself, by Payara Micro's rules, because
 * mq must know it before the WAR is deployed.
 *
 * @param name the name in Payara, which is part of the application's JNDI names
 * @param contextRoot has a leading slash and no trailing slash
 */
record WebApplication(Path file, String name, String contextRoot) {

    private static final String WEB_XML = "WEB-INF/web.xml";

    /** Payara reads only the first of these descriptors that exists. */
    private static final List<String> SERVER_DESCRIPTORS =
            List.of("WEB-INF/payara-web.xml", "WEB-INF/glassfish-web.xml", "WEB-INF/sun-web.xml");

    /** @param chosenRoot overrides the descriptors and the file name */
    static WebApplication read(Path file, Optional<String> chosenRoot) throws IOException {
        try (ZipFile war = new ZipFile(file.toFile())) {
            String name = find(war, WEB_XML, "module-name")
                    .orElse(file.getFileName().toString().replaceFirst("\\.war$", ""));
            String declaredRoot = name.equals("ROOT") ? "/" : findRoot(war).orElse(name);
            return new WebApplication(
                    file,
                    name.replaceAll("[^\\w.-]", "_"),
                    "/" + chosenRoot.orElse(declaredRoot).replaceAll("^/|/$", ""));
        }
    }

    private static Optional<String> findRoot(ZipFile war) throws IOException {
        Optional<String> portable = find(war, WEB_XML, "default-context-path");
        for (String descriptor : SERVER_DESCRIPTORS) {
            if (war.getEntry(descriptor) != null) {
                return find(war, descriptor, "context-root").or(() -> portable);
            }
        }
        return portable;
    }

    private static Optional<String> find(ZipFile war, String descriptor, String element) throws IOException {
        ZipEntry entry = war.getEntry(descriptor);
        if (entry == null) {
            return Optional.empty();
        }
        try (InputStream in = war.getInputStream(entry)) {
            DocumentBuilder parser =
                    DocumentBuilderFactory.newDefaultNSInstance().newDocumentBuilder();
            // Descriptors usually name a DTD on the web, which the parser would download.
            parser.setEntityResolver((publicId, systemId) -> new InputSource(new StringReader("")));
            // Without a handler, the parser prints each error before throwing it.
            parser.setErrorHandler(new DefaultHandler());
            return Optional.ofNullable(parser.parse(in)
                            .getElementsByTagNameNS("*", element)
                            .item(0))
                    .map(found -> found.getTextContent().strip())
                    .filter(text -> !text.isEmpty());
        } catch (SAXException | ParserConfigurationException e) {
            throw new IOException(descriptor + ": " + e.getMessage(), e);
        }
    }
}
