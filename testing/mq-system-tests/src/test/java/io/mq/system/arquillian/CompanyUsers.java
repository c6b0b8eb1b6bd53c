package io.mq.system.arquillian;

import jakarta.enterprise.context.ApplicationScoped;
import jakarta.security.enterprise.credential.UsernamePasswordCredential;
import jakarta.security.enterprise.identitystore.CredentialValidationResult;
import jakarta.security.enterprise.identitystore.IdentityStore;
import java.util.Set;

/** A custom identity store, like one that a company would add to the EAR as a library. */
@ApplicationScoped
public class CompanyUsers implements IdentityStore {

    public CredentialValidationResult validate(UsernamePasswordCredential credential) {
        if (credential.compareTo("office", "secret")) {
            return new CredentialValidationResult("office", Set.of("admin"));
        }
        return credential.compareTo("carol", "right")
                ? new CredentialValidationResult("carol", Set.of("viewer"))
                : CredentialValidationResult.INVALID_RESULT;
    }
}
