package io.mq.system.adapter;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import org.jboss.shrinkwrap.api.ShrinkWrap;
import org.jboss.shrinkwrap.api.asset.StringAsset;
import org.jboss.shrinkwrap.api.importer.ZipImporter;
import org.jboss.shrinkwrap.api.spec.ResourceAdapterArchive;
import org.jboss.shrinkwrap.api.spec.WebArchive;

/** What the resource adapter must do on every server. */
public final class AdapterContract {

    public static final Path RAR = Path.of(System.getProperty("mq.system.rar"));

    private static final String DESCRIPTOR = "META-INF/ra.xml";

    private AdapterContract() {}

    public static WebArchive application() {
        return ShrinkWrap.create(WebArchive.class, "office.war").addClass(Office.class);
    }

    /** Returns the adapter with a URL in its descriptor, because a running Payara Micro accepts no commands. */
    public static ResourceAdapterArchive adapterFor(String url) throws IOException {
        ResourceAdapterArchive rar = ShrinkWrap.create(ZipImporter.class, "mq-ra.rar")
                .importFrom(RAR.toFile())
                .as(ResourceAdapterArchive.class);
        try (InputStream in = rar.delete(DESCRIPTOR).getAsset().openStream()) {
            String value = "<config-property-value><![CDATA[" + url + "]]></config-property-value>";
            String descriptor = new String(in.readAllBytes(), StandardCharsets.UTF_8)
                    .replaceFirst("</config-property-type>", "$0" + Matcher.quoteReplacement(value));
            return rar.add(new StringAsset(descriptor), DESCRIPTOR);
        }
    }

    /** Runs the scenarios of {@link Office} on the server at this URL. */
    public static void verify(String server) {
        HttpClient http =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
        UnaryOperator<String> run = scenario -> http.sendAsync(
                        HttpRequest.newBuilder(URI.create(server + "/office/" + scenario))
                                .build(),
                        BodyHandlers.ofString())
                .join()
                .body();

        assertThat(run.apply("xa")).isEqualTo("committed");
        assertThat(run.apply("local")).isEqualTo("committed");
        assertThat(run.apply("no-transaction")).isEqualTo("rolled back");
        assertThat(run.apply("container-managed")).isEqualTo("order 3");
        assertThat(run.apply("bean-managed")).isEqualTo("task 2");
        assertThat(run.apply("topic")).isEqualTo("alarm 1");
    }
}
