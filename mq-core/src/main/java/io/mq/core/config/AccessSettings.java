package io.mq.core.config;

import io.mq.core.access.SignIn;
import java.nio.file.Path;
import java.util.List;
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
            "Who has to sign in: nobody, and everybody may do everything; whoever wants to, and is held to the rules"
                    + " then; everybody.",
            text -> SignIn.valueOf(oneOf(text, "off", "optional", "required")));

    /** The parsed value is the name of a constant of {@code io.mq.core.session.CertificateUsers}. */
    public static final Setting<String> CERTIFICATE_USER = GROUP.add(
            "mq.access.certificate-user",
            "name",
            "common-name",
            "common-name, email, dns, uri",
            "Where a client's certificate has the user's name: in its subject, or in its first alternative name of a kind,"
                    + " of a URI the last part.",
            text -> oneOf(text, "common-name", "email", "dns", "uri"));

    public static final Setting<Boolean> OPEN_REFLECTION = GROUP.add(
            "mq.access.open-reflection",
            "boolean",
            "false",
            "true, false",
            "Whether gRPC's reflection, by which tools learn what calls there are, needs no user where others sign in.",
            text -> Boolean.valueOf(oneOf(text, "true", "false")));

    public static final Setting<Optional<Path>> FIRST_ADMINISTRATOR_FILE = GROUP.file(
            "mq.access.first-administrator-file",
            "readable file as 'mq secure' writes it; empty for none",
            "A first-administrator.properties outside the data directory, such as in a secret. It is left as it is,"
                    + " and used only while there is no user at all.");

    public static final Setting<Long> AUDIT_BYTES = GROUP.bytes(
            "mq.access.audit-bytes",
            "100MiB",
            0,
            100 * SettingGroup.GIB,
            "How much is kept, in audit/ in the data directory, of who has changed something and who was refused, where"
                    + " anybody signs in; 0 for nothing.");

    public static final Setting<TrustedProxies> TRUSTED_PROXIES = GROUP.add(
            "mq.access.trusted-proxies",
            "addresses",
            "",
            "IP addresses and CIDR ranges, separated by commas",
            "The reverse proxies whose Forwarded and X-Forwarded-* headers name the client and the URL that it used.",
            TrustedProxies::parse);

    private AccessSettings() {}

    private static String oneOf(String text, String... names) {
        Parsers.require(List.of(names).contains(text), "is not one of these");
        return text.toUpperCase(Locale.ROOT).replace('-', '_');
    }
}
