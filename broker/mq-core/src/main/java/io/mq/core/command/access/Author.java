package io.mq.core.command.access;

import io.mq.core.access.AccessEntry;
import io.mq.core.access.AccessPolicy;
import io.mq.core.access.Caller;
import io.mq.core.command.Fields;
import io.mq.core.message.Packer;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Who asks for a change of access. The state machine checks it, because other changes may be applied first.
 *
 * @param credential the key of the user or token that signed in, with the fields that must still be stored
 * @param external an administrator whom a certificate or an identity provider vouches for, with the provider's roles
 */
public record Author(Optional<AccessEntry> credential, Optional<Caller> external) {

    boolean isSignedIn(AccessPolicy policy) {
        return credential.stream()
                        .allMatch(expected -> policy.find(expected.key())
                                .filter(stored -> stored.fields()
                                        .entrySet()
                                        .containsAll(expected.fields().entrySet()))
                                .isPresent())
                && external.stream().noneMatch(caller -> policy.isDeleted(caller.name()));
    }

    /** Returns the author with its current roles, or empty if the command names no user. */
    Optional<Caller> caller(AccessPolicy policy) {
        if (credential.isEmpty()) {
            return external.map(caller -> caller.withRolesOf(policy.user(caller.name())));
        }
        AccessEntry.Key key = credential.get().key();
        return key.type() == AccessEntry.Type.TOKEN
                ? policy.token(key.name()).flatMap(policy::callerOf)
                : policy.user(key.name()).map(Caller::of);
    }

    void pack(Packer out) {
        Fields.put(out, credential.stream().toList(), entry -> AccessKeys.put(out, entry));
        Fields.put(out, external.stream().toList(), caller -> {
            Fields.put(out, caller.name());
            putNames(out, caller.roles());
            putNames(out, caller.denyOnlyRoles());
        });
    }

    static Author read(ByteBuffer source) {
        return new Author(
                Fields.list(source, AccessKeys::readEntry).stream().findFirst(),
                Fields.list(source, in -> new Caller(Fields.text(in), readNames(in), List.of(), readNames(in))).stream()
                        .findFirst());
    }

    static void putNames(Packer out, Set<String> names) {
        Fields.put(out, new TreeSet<>(names), name -> Fields.put(out, name));
    }

    static Set<String> readNames(ByteBuffer source) {
        return Set.copyOf(Fields.list(source, Fields::text));
    }
}
