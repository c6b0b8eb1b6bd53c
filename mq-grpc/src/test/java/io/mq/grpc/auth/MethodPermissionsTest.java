package io.mq.grpc.auth;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.MethodDescriptor;
import io.grpc.ServerServiceDefinition;
import io.grpc.stub.ServerCalls;
import io.mq.core.session.ApiOperation;
import io.mq.proto.AdminServiceGrpc;
import io.mq.proto.MessageQueueServiceGrpc;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class MethodPermissionsTest {

    @Test
    void operationsDeclareExactlyTheMethodsOfBothServices() {
        List<String> methods = Stream.of(
                        MessageQueueServiceGrpc.getServiceDescriptor(), AdminServiceGrpc.getServiceDescriptor())
                .flatMap(service -> service.getMethods().stream())
                .map(MethodDescriptor::getFullMethodName)
                .toList();

        assertThat(ApiOperation.rpcs().map(ApiOperation.Rpc::method)).containsExactlyInAnyOrderElementsOf(methods);
    }

    @Test
    void undeclaredMethodFailsTheStartupCheck() {
        String name = AdminServiceGrpc.SERVICE_NAME + "/Undeclared";
        ServerServiceDefinition service = ServerServiceDefinition.builder(AdminServiceGrpc.SERVICE_NAME)
                .addMethod(
                        AdminServiceGrpc.getPingMethod().toBuilder()
                                .setFullMethodName(name)
                                .build(),
                        ServerCalls.asyncUnaryCall((request, responses) -> responses.onCompleted()))
                .build();

        assertThatThrownBy(() -> new MethodPermissions(true).requireAll(List.of(service)))
                .hasMessageContainingAll(name, "ApiOperation");
    }
}
