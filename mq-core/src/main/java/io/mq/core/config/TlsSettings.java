package io.mq.core.config;

import java.nio.file.Path;
import java.util.Optional;

/** Settings for TLS between clients and a node ({@code mq.tls.*}). */
public final class TlsSettings {

    static final SettingGroup GROUP = new SettingGroup("TLS for clients");

    public static final Setting<Optional<Path>> CERTIFICATE = GROUP.file(
            "mq.tls.certificate",
            "readable PEM or PKCS12 file; empty for no TLS",
            "The certificate that gRPC and REST show to clients, with those that vouch for it. The private key may be in"
                    + " the same file. A new certificate in it is used within seconds.");

    public static final Setting<Optional<Path>> KEY = GROUP.file(
            "mq.tls.key",
            "readable PEM file; empty where mq.tls.certificate has the key",
            "The private key of the certificate.");

    public static final Setting<Optional<Path>> PASSWORD_FILE = GROUP.file(
            "mq.tls.password-file",
            "readable file with the password and nothing else; empty for plain PEM files",
            "Where the password of a PKCS12 file or an encrypted key is read.");

    public static final Setting<Optional<Path>> CLIENT_AUTHORITY = GROUP.file(
            "mq.tls.client-authority",
            "readable PEM or PKCS12 file; empty for none",
            "The certificates of the authorities whose clients may show one. Nodes need an authority of their own.");

    public static final Setting<Boolean> ACCEPT_PLAIN = GROUP.add(
            "mq.tls.accept-plain",
            "boolean",
            "false",
            "true or false",
            "Whether clients without TLS are served too, at the same addresses: for the time in which clients are changed.",
            Parsers::trueOrFalse);

    private TlsSettings() {}
}
