package io.mq.dist;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Checks the manual of an unpacked package. */
final class Manual {
    private Manual() {}

    static void assertLinksResolve(Path unpacked) throws IOException {
        Pattern relativeLink = Pattern.compile("]\\(([^:#)\\s]+)[#)]");
        List<Path> pages;
        try (Stream<Path> files = Files.walk(unpacked)) {
            pages = files.filter(file -> file.toString().endsWith(".md"))
                    .filter(file -> !file.startsWith(unpacked.resolve("licenses/payara")))
                    .toList();
        }
        List<String> broken = new ArrayList<>();
        for (Path page : pages) {
            relativeLink
                    .matcher(Files.readString(page))
                    .results()
                    .map(link -> link.group(1))
                    .filter(target -> !Files.exists(page.resolveSibling(target)))
                    .forEach(target -> broken.add(unpacked.relativize(page) + " -> " + target));
        }

        assertThat(pages).contains(unpacked.resolve("docs/architecture.md"));
        assertThat(broken).as("links to files that the package lacks").isEmpty();
    }
}
