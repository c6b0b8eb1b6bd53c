package io.mq.server.secure;

import com.google.gson.GsonBuilder;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.LinkedHashMap;
import java.util.Map;

/** The output of {@code mq secure}, as text or as JSON. */
final class SecureReport {

    private final StringBuilder text;

    /** The members of the JSON output, by name. */
    private final Map<String, String> members = new LinkedHashMap<>();

    /** @param title the first line of the text output */
    SecureReport(String title) {
        text = new StringBuilder(title).append("\n\n");
        // These members are always present in the JSON output, as null if they do not apply.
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

    SecureReport tokens(String user, boolean areRevoked) {
        text.append(
                areRevoked
                        ? "\nIf this user exists, its console sessions and API tokens end at that start.\n"
                        : """

                        If this user exists, its console sessions end at that start. Its API tokens stay valid: the node's
                        log names them at that start, and 'mq access tokens' lists them. If the old password was stolen,
                        repeat this command with --revoke-tokens, or run 'mq user revoke-tokens %s' after the start.
                        """.formatted(user));
        return this;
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

                Anyone who has the authority directory can impersonate this node. Move it to a safe place off this
                machine. You need it to add nodes and to renew certificates (--authority).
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

    /** Returns the report as a JSON object on a single line. */
    String json() {
        return new GsonBuilder().serializeNulls().disableHtmlEscaping().create().toJson(members) + "\n";
    }
}
