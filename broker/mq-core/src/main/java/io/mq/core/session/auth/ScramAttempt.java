package io.mq.core.session.auth;

import io.mq.core.access.Scram;
import io.mq.core.access.ScramVerifier;
import java.util.Optional;

/**
 * A client's answer to a SCRAM challenge.
 *
 * @param verifier the one whose salt the client got
 * @param serverSignature the result of {@link ScramVerifier#verify}. The client may see it only once it is signed in
 */
public record ScramAttempt(Scram variant, String user, ScramVerifier verifier, Optional<byte[]> serverSignature) {}
