package io.mq.core.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.net.URI;
import java.util.Locale;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class RequestOriginTest {

    private static final TrustedProxies PROXIES = TrustedProxies.parse("10.0.0.0/9, 192.0.2.1 fd00::/8");

    /** @param headers separated by {@code &} */
    private static RequestOrigin origin(String peer, String headers) {
        return RequestOrigin.of(
                PROXIES,
                peer,
                name -> Stream.of(headers.split(" & "))
                        .filter(line -> line.toLowerCase(Locale.ROOT).startsWith(name + ":"))
                        .map(line -> line.substring(name.length() + 1))
                        .toList());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "10.127.0.1  | X-Forwarded-For: 203.0.113.7                                   | 203.0.113.7",
                "10.128.0.1  | X-Forwarded-For: 203.0.113.7                                   | 10.128.0.1",
                "192.0.2.2   | Forwarded: for=203.0.113.7                                     | 192.0.2.2",
                "fd12::1%eth0| X-Forwarded-For: 203.0.113.7:4711                              | 203.0.113.7",
                "192.0.2.1   | X-Forwarded-For: 198.51.100.1, 203.0.113.7, 10.0.0.2           | 203.0.113.7",
                "192.0.2.1   | X-Forwarded-For: 198.51.100.1 & X-Forwarded-For: 203.0.113.7   | 203.0.113.7",
                "192.0.2.1   | X-Forwarded-For: 10.0.0.3, 10.0.0.2                            | 10.0.0.3",
                "192.0.2.1   | X-Forwarded-For: 2001:db8::1                                   | 2001:db8:0:0:0:0:0:1",
                "192.0.2.1   | X-Forwarded-For: 198.51.100.1, localhost                       | 192.0.2.1",
                "192.0.2.1   | Forwarded: For=\"[2001:db8::1]:4711\";proto=https              | 2001:db8:0:0:0:0:0:1",
                "192.0.2.1   | Forwarded: for=\"198.51.100.1, for=203.0.113.7                 | 203.0.113.7",
                "192.0.2.1   | Forwarded: for=198.51.100.1, for=unknown                       | 192.0.2.1",
                "192.0.2.1   | Forwarded: for=203.0.113.7 & X-Forwarded-For: 203.0.113.7      | 203.0.113.7",
                "192.0.2.1   | Forwarded: for=198.51.100.1 & X-Forwarded-For: 203.0.113.7     | 192.0.2.1",
                "192.0.2.1   | Accept: */*                                                    | 192.0.2.1"
            })
    void clientIsRightmostUntrustedAddress(String peer, String headers, String client) {
        assertThat(origin(peer, headers).address()).isEqualTo(client);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "192.0.2.1 | X-Forwarded-Prefix: /mq/                                  | http://node:8080/mq/a%20b",
                "192.0.2.2 | X-Forwarded-Prefix: /mq & X-Forwarded-Host: a.example     | http://node:8080/a%20b",
                "192.0.2.1 | X-Forwarded-Prefix: /x, /y                                | http://node:8080/x/y/a%20b",
                "192.0.2.1 | X-Forwarded-Prefix: //a.example                           | http://node:8080/a%20b",
                "192.0.2.1 | X-Forwarded-Prefix: /\"><b> & X-Forwarded-Host: a/b       | http://node:8080/a%20b",
                "192.0.2.1 | X-Forwarded-Proto: https & X-Forwarded-Host: a.example    | https://a.example/a%20b",
                "192.0.2.1 | X-Forwarded-Proto: https & X-Forwarded-Port: 443          | https://node/a%20b",
                "192.0.2.1 | X-Forwarded-Host: [::1] & X-Forwarded-Port: 81            | http://[::1]:81/a%20b",
                "192.0.2.1 | Forwarded: for=203.0.113.7;proto=https;host=\"a.example:8\" | https://a.example:8/a%20b"
            })
    void externalUrlComesFromTrustedProxyHeaders(String peer, String headers, String url) {
        assertThat(origin(peer, headers).external(URI.create("http://node:8080/a%20b")))
                .isEqualTo(url);
    }

    @ParameterizedTest
    @ValueSource(strings = {"proxy.example", "10.0.0.0/33", "10.0.0", "10.0.0.256", "::1/", "*"})
    void trustedProxiesMustBeIpAddressesOrCidrRanges(String entry) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> TrustedProxies.parse("::1, " + entry))
                .withMessageContaining(entry);
    }
}
