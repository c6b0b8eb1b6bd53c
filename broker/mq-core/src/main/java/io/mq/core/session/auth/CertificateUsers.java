package io.mq.core.session.auth;

import io.mq.core.access.Subject;
import io.mq.core.error.BrokerException;
import io.mq.core.error.Reason;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Selects the field of a client certificate that holds the user name. */
public enum CertificateUsers {
    /** The common name of the subject. */
    COMMON_NAME {
        @Override
        Optional<String> find(X509Certificate certificate) {
            Matcher name =
                    COMMON_NAMES.matcher(certificate.getSubjectX500Principal().getName());
            return name.find() ? Optional.of(name.group(1).replaceAll("\\\\(.)", "$1")) : Optional.empty();
        }
    },
    EMAIL {
        @Override
        Optional<String> find(X509Certificate certificate) {
            return alternative(certificate, 1);
        }
    },
    DNS {
        @Override
        Optional<String> find(X509Certificate certificate) {
            return alternative(certificate, 2);
        }
    },
    /**
     * The last path segment of the first subject alternative name of type URI, such as the workload name in a SPIFFE
     * id.
     */
    URI {
        @Override
        Optional<String> find(X509Certificate certificate) {
            return alternative(certificate, 6).map(uri -> uri.substring(uri.lastIndexOf('/') + 1));
        }
    };

    /** Matches the common name in an RFC 2253 distinguished name, where a backslash escapes special characters. */
    private static final Pattern COMMON_NAMES = Pattern.compile("(?:^|,)CN=((?:\\\\.|[^,+\\\\])*)");

    abstract Optional<String> find(X509Certificate certificate);

    /** @throws BrokerException {@link Reason#UNAUTHENTICATED} if the field is missing or is not a valid user name */
    public String nameIn(X509Certificate certificate) {
        try {
            return Subject.requireValidName(
                    "the certificate's name", find(certificate).orElse(""));
        } catch (BrokerException e) {
            throw BrokerException.of(
                    Reason.UNAUTHENTICATED,
                    "the client certificate has no valid user name in the field selected by mq.access.certificate-user: "
                            + e.getMessage());
        }
    }

    /** Returns the first subject alternative name that has the given RFC 5280 type number. */
    private static Optional<String> alternative(X509Certificate certificate, int type) {
        try {
            Collection<List<?>> names = certificate.getSubjectAlternativeNames();
            return names == null
                    ? Optional.empty()
                    : names.stream()
                            .filter(name -> name.get(0).equals(type))
                            .map(name -> (String) name.get(1))
                            .findFirst();
        } catch (CertificateParsingException e) {
            return Optional.empty();
        }
    }
}
