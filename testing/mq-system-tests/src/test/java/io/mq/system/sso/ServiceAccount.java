package io.mq.system.sso;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.serialization.StringSerializer;

/** Runs the manual's clients as Keycloak's service account {@code billing}. Workers print each job of {@code jobs}. */
public final class ServiceAccount {

    public static final String USER = "service-account-billing";

    private static final String SECRET = "of-no-worth-either";

    private final Keycloak keycloak;
    private final Path nodeAuthority;

    public ServiceAccount(Keycloak keycloak, Path nodeAuthority) throws Exception {
        this.keycloak = keycloak;
        this.nodeAuthority = nodeAuthority;
        JsonObject client = JsonParser.parseString(keycloak.inManual(Keycloak.GUIDE, "serviceAccountsEnabled"))
                .getAsJsonObject();
        client.addProperty("secret", SECRET);
        keycloak.admin("POST", "/it/clients", client);
    }

    public Program pythonWorker(String address) throws IOException {
        String program = "import json, os, time, urllib.parse, urllib.request\nfrom mq_client import Client, Tls\n"
                + keycloak.inManual("use-the-python-client.md", "client_credentials")
                        .replaceFirst("(?m)^Client\\(.*", "")
                + """
                client = Client("%s", tls=Tls(ca="%s"), token=token)
                client.worker("jobs", "python", lambda job: print(job.json(), flush=True)).run()
                """.formatted(address, nodeAuthority);
        return start(System.getenv().getOrDefault("PYTHON", "/usr/bin/python3"), "-c", program);
    }

    public Program nodeWorker(String address) throws IOException {
        String program = """
                import { readFileSync } from 'node:fs';
                import { Client } from 'mq-client';
                const secret = process.env.CLIENT_SECRET;
                """
                + keycloak.inManual("use-the-node-client.md", "client_credentials")
                        .replace(": Promise<string>", "")
                        .replaceFirst("(?m)^new Client\\(.*", "")
                + """
                const client = new Client('%s', { tls: { ca: readFileSync('%s') }, token });
                await client.worker('jobs', 'node', job => console.log(job.json())).run();
                """.formatted(address, nodeAuthority);
        return start("node", "--input-type=module", "-e", program);
    }

    private Program start(String... command) throws IOException {
        String libraries = System.getProperty("mq.system.libraries");
        assertThat(libraries).as("mq.system.libraries; run .ci/nightly sso").isNotNull();
        String authority = keycloak.authority().toString();
        return Program.start(
                Path.of(libraries),
                Map.of("CLIENT_SECRET", SECRET, "SSL_CERT_FILE", authority, "NODE_EXTRA_CA_CERTS", authority),
                List.of(command));
    }

    public KafkaProducer<String, String> kafkaProducer(String address) throws IOException {
        Properties settings = new Properties();
        settings.load(new StringReader(keycloak.inManual(Keycloak.GUIDE, "OAUTHBEARER")
                .replace("=ca.pem", "=" + nodeAuthority)
                .replace("SECRET", SECRET)));
        settings.setProperty("bootstrap.servers", address);
        System.setProperty(
                "org.apache.kafka.sasl.oauthbearer.allowed.urls",
                settings.getProperty("sasl.oauthbearer.token.endpoint.url"));
        return new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
    }
}
