package io.mq.web.forward;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mq.core.cluster.Operation;
import io.mq.core.session.ApiOperation;
import io.mq.web.ApiApplication;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class RestOperationsTest {

    @Path("topics/{topic}")
    interface UndeclaredResource {
        @POST
        @Path("rename")
        void rename();
    }

    @Test
    void operationsDeclareExactlyTheResourceMethods() {
        Set<Class<?>> classes = new ApiApplication().getClasses();

        assertThatCode(() -> RestOperations.requireAll(classes)).doesNotThrowAnyException();
        assertThat(Stream.of(ApiOperation.values())
                        .flatMap(operation -> operation.findRest().stream())
                        .flatMap(rest -> rest.requests().stream()))
                .doesNotHaveDuplicates()
                .hasSameElementsAs(RestOperations.requestsOf(classes));
    }

    @Test
    void undeclaredResourceMethodFailsTheStartupCheck() {
        assertThatThrownBy(() -> RestOperations.requireAll(List.of(UndeclaredResource.class)))
                .hasMessageContainingAll("POST topics/{topic}/rename", "ApiOperation");
    }

    @Test
    void unknownPathIsRoutedLikeTheMostSimilarPath() {
        assertThat(RestOperations.of("access/unknown")).isEqualTo(Operation.LOCAL);
        assertThat(RestOperations.of("topics/t/groups")).isEqualTo(Operation.MESSAGES);
        assertThat(RestOperations.of("groups/g/unknown")).isEqualTo(new Operation.Group("g"));
    }

    @Test
    void receiveIsRoutedByItsGroup() {
        assertThat(RestOperations.of("topics/t/groups/g/receive")).isEqualTo(new Operation.Receive("g"));
    }
}
