package io.mq.kafka.metadata;

import io.mq.core.access.Operation;
import io.mq.core.access.Resource;
import io.mq.core.access.Resource.Kind;
import io.mq.core.session.Session;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AclOperation;

/** Translates a caller's permissions into Kafka's bit field of ACL operations. */
public final class AuthorizedOperations {

    private AuthorizedOperations() {}

    static int ofTopic(Session session, String name) {
        return of(session, Kind.TOPIC, name);
    }

    /** Leaves out the operations on settings, which Kafka clients cannot use for mq's groups. */
    public static int ofGroup(Session session, String name) {
        return of(session, Kind.GROUP, name)
                & (1 << AclOperation.READ.code() | 1 << AclOperation.DESCRIBE.code() | 1 << AclOperation.DELETE.code());
    }

    static int ofCluster(Session session) {
        return of(session, Kind.CLUSTER, Resource.CLUSTER.name());
    }

    private static int of(Session session, Kind kind, String name) {
        return session.authorizer().operations(kind, Optional.of(name)).stream()
                .flatMap(AuthorizedOperations::translate)
                .mapToInt(operation -> 1 << operation.code())
                .reduce(0, (bits, bit) -> bits | bit);
    }

    private static Stream<AclOperation> translate(Operation operation) {
        return switch (operation) {
            case PUBLISH -> Stream.of(AclOperation.WRITE);
            case CONSUME -> Stream.of(AclOperation.READ);
            case DESCRIBE -> Stream.of(AclOperation.DESCRIBE, AclOperation.DESCRIBE_CONFIGS);
            case CREATE -> Stream.of(AclOperation.CREATE);
            case ALTER -> Stream.of(AclOperation.ALTER, AclOperation.ALTER_CONFIGS);
            case DELETE -> Stream.of(AclOperation.DELETE);
            case SEEK, ADMINISTER -> Stream.empty();
        };
    }
}
