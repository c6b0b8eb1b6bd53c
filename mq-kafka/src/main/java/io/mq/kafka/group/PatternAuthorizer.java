package io.mq.kafka.group;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import org.apache.kafka.common.Endpoint;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.requests.RequestContext;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.server.authorizer.AclCreateResult;
import org.apache.kafka.server.authorizer.AclDeleteResult;
import org.apache.kafka.server.authorizer.Action;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;
import org.apache.kafka.server.authorizer.AuthorizationResult;
import org.apache.kafka.server.authorizer.Authorizer;
import org.apache.kafka.server.authorizer.AuthorizerServerInfo;

/**
 * Keeps the topics that a member may not see out of its subscription by regular expression. Kafka's coordinator asks
 * its authorizer nothing else.
 */
final class PatternAuthorizer implements Authorizer {

    private static final class Subscriber extends KafkaPrincipal {
        private final Predicate<String> seesTopic;

        Subscriber(KafkaPrincipal principal, Predicate<String> seesTopic) {
            super(principal.getPrincipalType(), principal.getName());
            this.seesTopic = seesTopic;
        }
    }

    /** Returns a context for a request that may make the coordinator resolve a regular expression. */
    static RequestContext restrict(RequestContext context, Predicate<String> seesTopic) {
        return new RequestContext(
                context.header,
                context.connectionId,
                context.clientAddress,
                new Subscriber(context.principal, seesTopic),
                context.listenerName,
                context.securityProtocol,
                context.clientInformation,
                false);
    }

    @Override
    public List<AuthorizationResult> authorize(AuthorizableRequestContext context, List<Action> actions) {
        if (!(context.principal() instanceof Subscriber subscriber)) {
            // Kafka logs this and tries again at the next heartbeat, while a denial would silently empty the patterns.
            throw new IllegalStateException(
                    "request type " + context.requestType() + " lacks PatternAuthorizer.restrict");
        }
        return actions.stream()
                .map(action ->
                        subscriber.seesTopic.test(action.resourcePattern().name())
                                ? AuthorizationResult.ALLOWED
                                : AuthorizationResult.DENIED)
                .toList();
    }

    @Override
    public Map<Endpoint, CompletionStage<Void>> start(AuthorizerServerInfo server) {
        return Map.of();
    }

    @Override
    public List<CompletionStage<AclCreateResult>> createAcls(
            AuthorizableRequestContext context, List<AclBinding> acls) {
        return List.of();
    }

    @Override
    public List<CompletionStage<AclDeleteResult>> deleteAcls(
            AuthorizableRequestContext context, List<AclBindingFilter> filters) {
        return List.of();
    }

    @Override
    public Iterable<AclBinding> acls(AclBindingFilter filter) {
        return List.of();
    }

    @Override
    public void configure(Map<String, ?> settings) {}

    @Override
    public void close() {}
}
