package io.mq.core.config;

import io.mq.core.access.SignIn;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Optional;

/** Authentication and audit settings ({@code mq.access.*}). */
public final class AccessSettings {

    static final SettingGroup GROUP = new SettingGroup("Access");

    public static final Setting<SignIn> SIGN_IN = GROUP.add(
            "mq.access.sign-in",
            "name",
            "off",
            "off, optional, required",
            "Whether clients must authenticate. With off, all operations are allowed. With optional, the access rules apply only to clients that authenticate. If it is not set, configuring a way to sign in makes it required, and a node that has used sign-in does not start.",
            text -> SignIn.valueOf(oneOf(text, "off", "optional", "required")));

    /**
     * The value is parsed to the name of an {@code io.mq.core.session.auth.CertificateUsers} constant. For example,
     * {@code common-name} becomes {@code COMMON_NAME}.
     */
    public static final Setting<String> CERTIFICATE_USER = GROUP.add(
            "mq.access.certificate-user",
            "name",
            "common-name",
            "common-name, email, dns, uri",
            "The field of a client certificate that holds the user name: the subject's common name, or the first subject alternative name of the given type. For a URI, the last segment is used.",
            text -> oneOf(text, "common-name", "email", "dns", "uri"));

    public static final Setting<Boolean> SCRAM = GROUP.add(
            "mq.access.scram",
            "boolean",
            "false",
            "true, false",
            "Whether Kafka clients can sign in with SCRAM-SHA-256 and SCRAM-SHA-512. Only passwords that are set while this is true work with SCRAM. Use the same value on every node.",
            text -> Boolean.valueOf(oneOf(text, "true", "false")));

    public static final Setting<Boolean> OPEN_REFLECTION = GROUP.add(
            "mq.access.open-reflection",
            "boolean",
            "false",
            "true, false",
            "Whether gRPC server reflection is allowed without authentication when other calls require it.",
            text -> Boolean.valueOf(oneOf(text, "true", "false")));

    public static final Setting<Optional<Path>> FIRST_ADMINISTRATOR_FILE = GROUP.file(
            "mq.access.first-administrator-file",
            "readable file written by 'mq secure'; empty for none",
            "A first-administrator.properties file outside the data directory, for example in a secret. It is never modified, and is used only while no user exists.");

    public static final Setting<Long> AUDIT_BYTES = GROUP.bytes(
            "mq.access.audit-bytes",
            "100MiB",
            0,
            100 * SettingGroup.GIB,
            "Maximum size of the audit log, in audit/ in the data directory. The log records changes and denied operations if authentication is enabled. 0 disables it.");

    public static final Setting<TrustedProxies> TRUSTED_PROXIES = GROUP.add(
            "mq.access.trusted-proxies",
            "addresses",
            "",
            "IP addresses and CIDR ranges, separated by commas",
            "The reverse proxies whose Forwarded and X-Forwarded-* headers are trusted for the client's address and the request URL.",
            TrustedProxies::parse);

    public static final Setting<HostNames> ALLOWED_HOSTS = GROUP.add(
            "mq.access.allowed-hosts",
            "names",
            "",
            "DNS names, separated by commas; *.example.com for a domain, or * for all",
            "Further host names under which the node serves HTTP unless sign-in is required. IP addresses, names without a dot and the node's own names are always served.",
            HostNames::parse);

    private AccessSettings() {}

    /** Returns whether a setting is in use whose only purpose is to authenticate clients. */
    static boolean hasWayToSignIn(Configuration configuration) {
        return configuration.get(JwtSettings.KEYS).isPresent()
                || !configuration.get(JwtSettings.ISSUER).isEmpty()
                || configuration.get(TlsSettings.CLIENT_AUTHORITY).isPresent()
                || configuration.get(FIRST_ADMINISTRATOR_FILE).isPresent()
                || configuration.get(SCRAM);
    }

    private static String oneOf(String text, String... names) {
        return Parsers.word(text, names).toUpperCase(Locale.ROOT).replace('-', '_');
    }
}
