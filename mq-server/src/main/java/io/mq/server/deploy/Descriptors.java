package io.mq.server.deploy;

import java.io.IOException;
import java.io.InputStream;
import java.io.StringReader;
import java.nio.file.Path;
import java.util.Optional;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import javax.xml.parsers.DocumentBuilder;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.parsers.ParserConfigurationException;
import org.w3c.dom.Document;
import org.xml.sax.InputSource;
import org.xml.sax.SAXException;
import org.xml.sax.helpers.DefaultHandler;

/** Reads the XML deployment descriptors of an archive. */
final class Descriptors {

    private Descriptors() {}

    /** Returns the module name in the descriptor, or else the file name without its extension. */
    static String moduleName(ZipFile archive, String descriptor) throws IOException {
        return find(archive, descriptor, "module-name")
                .orElse(Path.of(archive.getName()).getFileName().toString().replaceFirst("\\.\\w+$", ""));
    }

    /** Replaces the characters that Payara does not allow in an application's name. */
    static String applicationName(String moduleName) {
        return moduleName.replaceAll("[^\\w.-]", "_");
    }

    /** Returns the text of the first element of this name. */
    static Optional<String> find(ZipFile archive, String descriptor, String element) throws IOException {
        return parse(archive, descriptor)
                .map(document -> document.getElementsByTagNameNS("*", element).item(0))
                .map(found -> found.getTextContent().strip())
                .filter(text -> !text.isEmpty());
    }

    static Optional<Document> parse(ZipFile archive, String descriptor) throws IOException {
        ZipEntry entry = archive.getEntry(descriptor);
        if (entry == null) {
            return Optional.empty();
        }
        try (InputStream in = archive.getInputStream(entry)) {
            DocumentBuilder parser =
                    DocumentBuilderFactory.newDefaultNSInstance().newDocumentBuilder();
            // Descriptors usually name a DTD on the web, which the parser would download.
            parser.setEntityResolver((publicId, systemId) -> new InputSource(new StringReader("")));
            // Without a handler, the parser prints each error before throwing it.
            parser.setErrorHandler(new DefaultHandler());
            return Optional.of(parser.parse(in));
        } catch (SAXException | ParserConfigurationException e) {
            throw new IOException(descriptor + ": " + e.getMessage(), e);
        }
    }
}
