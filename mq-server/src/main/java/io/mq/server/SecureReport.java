package io.mq.server;

import com.google.gson.GsonBuilder;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.LinkedHashMap;
import java.util.Map;

/** What {@code mq secure} has made, for people and for programs. */
final class SecureReport {

    private final StringBuilder text;

    /** By their names; what there is none of is null. */
    private final Map<String, String> members = new LinkedHashMap<>();

    /** @param title for people */
    SecureReport(String title) {
        text = new StringBuilder(title).append("\n\n");
        // Programs find these whatever was asked for.
        members.put("user", null);
        members.put("password", null);
        members.put("ca", null);
    }

    SecureReport administrator(Administrator administrator) {
        members.put("password", administrator.password());
        return user(administrator.name()).line("Password", administrator.password() + "   (not shown again)");
    }

    SecureReport user(String name) {
        members.put("user", name);
        return line("User", name);
    }

    SecureReport ca(Path file) {
        members.put("ca", file.toString());
        return line("CA", file + "   (for clients to trust)");
    }

    SecureReport hosts(HostNames hosts) {
        return line("Hosts", hosts.toString());
    }

    SecureReport certificate(Path file) {
        members.put("certificate", file.toString());
        return line("File", file + "   (certificate and key)");
    }

    SecureReport end(Instant end) {
        members.put("expiresAt", end.toString());
        return line("Until", end.atZone(ZoneOffset.UTC).toLocalDate().toString());
    }

    SecureReport newAuthority(Path folder) {
        members.put("authority", folder.toString());
        line("Authority", folder.toString());
        text.append("""

                Whoever has the authority's folder can pass for this node. Move it to a safe place off this machine; further nodes
                and new certificates are made with it (--authority).
                """);
        return this;
    }

    private SecureReport line(String name, String value) {
        text.append("  %-9s  %s%n".formatted(name, value));
        return this;
    }

    String text() {
        return text.toString();
    }

    /** One object on one line. */
    String json() {
        return new GsonBuilder().serializeNulls().disableHtmlEscaping().create().toJson(members) + "\n";
    }
}
