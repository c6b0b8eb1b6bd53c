package io.mq.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class AccessCommandTest extends WithRecordingNode {

    @Test
    void subjectDefaultsToUserAndResourceDefaultsToTopic() {
        mq.run("access allow alice publish,describe orders.*").ok();
        mq.run("access deny role:intern all group:billing").ok();
        mq.run("access why alice publish orders").ok();

        assertThat(requests)
                .containsExactly(
                        "POST /api/v1/access/rules {\"user\":\"alice\",\"effect\":\"allow\","
                                + "\"operations\":[\"publish\",\"describe\"],\"resource\":\"topic:orders.*\"}",
                        "POST /api/v1/access/rules {\"role\":\"intern\",\"effect\":\"deny\","
                                + "\"operations\":[\"all\"],\"resource\":\"group:billing\"}",
                        "GET /api/v1/access/why?user=alice&operation=publish&resource=topic%3Aorders");
    }

    @Test
    void passwordChangeOnATerminalOffersToRevokeTheUsersTokens() throws IOException {
        Files.writeString(mq.home().resolve("password"), "new");
        responder = request -> """
                {"tokens": [{"id": "1", "owner": "al", "label": "job", "createdAt": "today", "session": false},
                            {"id": "2", "owner": "al", "label": "browser", "createdAt": "today", "session": true},
                            {"id": "3", "owner": "bo", "label": "foreign", "createdAt": "today", "session": false}]}""";
        String change = "user set-password al --new-password-file password";

        assertThat(mq.onTerminal().run(change, "y\n").failed(0)).contains("job").doesNotContain("browser", "foreign");
        mq.onTerminal().run(change, "n\n").ok();
        mq.run(change).ok();
        mq.run(change + " --revoke-tokens").ok();

        String keeps = "PATCH /api/v1/access/users/al {\"password\":\"new\"}";
        String revokes = keeps.replace("}", ",\"revokeTokens\":true}");
        assertThat(requests)
                .filteredOn(request -> request.startsWith("PATCH"))
                .containsExactly(revokes, keeps, keeps, revokes);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            user revoke-tokens al                              | /users/al {"revokeTokens":true}
            user delete al --forget                            | /users/al?forget=true
            access delete-token mq_leaked                      | /tokens/d0b386c10ec2469d
            user add al --without-password --take-over         | "takeOver":true
            access allow role:viewers describe a --custom-role | "customRole":true
            access why al publish a --provider-role b,c        | providerRoles=b%2Cc
            """)
    void optionsReachTheNode(String command, String sent) {
        mq.run(command).ok();

        assertThat(requests).singleElement().asString().contains(sent);
    }

    @ParameterizedTest
    @ValueSource(strings = {"%s", "%s\n", "%s\r\n", "%s\n\n", "\uFEFF%s\r\n\r\n"})
    void passwordFileIsReadAsTyped(String form) throws IOException {
        Files.writeString(mq.home().resolve("password"), form.replace("%s", "pass \"word\" "));

        mq.run("access add-user Zoë --role publisher,viewer --new-password-file password")
                .ok();

        assertThat(requests)
                .containsExactly("POST /api/v1/access/users {\"name\":\"Zoë\","
                        + "\"roles\":[\"publisher\",\"viewer\"],\"password\":\"pass \\\"word\\\" \"}");
    }

    @ParameterizedTest
    @CsvSource({"users, list", "set-roles al viewer admin, set-roles al viewer admin", "delete-user al, delete al"})
    void accessAliasesMatchUserCommands(String ofAccess, String ofUser) {
        mq.run("access " + ofAccess).ok();
        mq.run("user " + ofUser).ok();

        assertThat(requests).hasSize(2).containsOnly(requests.get(0));
    }

    @Test
    void usageErrorSendsNoRequest() {
        assertThat(mq.run("access delete-user ' '").failed(2)).contains("a name must not be empty");
        assertThat(mq.run("access set-password alice --new-password-file none").failed(2))
                .contains("cannot be read");
        assertThat(requests).isEmpty();
    }

    @Test
    void setQuotaSendsOnlySpecifiedLimits() {
        mq.run("access set-quota role:job --publish-messages=50 --topics=0").ok();

        assertThat(requests)
                .containsExactly("PUT /api/v1/access/quotas {\"role\":\"job\",\"publishMessages\":50,\"topics\":0}");
    }
}
