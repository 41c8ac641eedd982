package io.headgate.configuration.compile;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.configuration.TestConfigurations;
import io.headgate.configuration.match.MatchCompiler;
import io.headgate.configuration.model.MatchConfig;
import io.headgate.http.HeadLimits;
import io.headgate.http.RequestHead;
import io.headgate.http.RequestPath;
import io.headgate.http.RouteTable;
import java.net.InetAddress;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks that the conditions of a route, as they are written in YAML, select the right requests. */
class MatchCompilerTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            path: [/a, { exact: /b }]                                 | /b    | /b/x
            path: { starts-with: /. }                                 | /.git | /git
            path: { starts-with: /c/ }                                | /c/   | /c
            not: { path: [/a, /b] }                                   | /ab   | /b/x
            not: [{ path: /a, method: [POST] }, { path: /b }]         | /a    | /b
            not: { path: [/a, /b], not: { path: /a/x } }              | /a/x  | /a/y
            all: [{ path: [/a, /b] }, { path: { regex: '.*x' } }]     | /b/x  | /c/x
            not: { path: /a, client: [10.0.0.0/8] }                   | /b    | /a
            not: { path: /a, not: { client: ['::/0', 11.0.0.0/8] } }  | /b    | /a
            """)
    void aMatchSelectsItsRequests(String conditions, String matching, String other) {
        MatchConfig match = TestConfigurations.valid("""
                listeners: { web: { bind: "127.0.0.1:80" } }
                hosts: { "*": { routes: [{ match: { %s }, respond: {} }] } }
                """.formatted(conditions))
                .configuration()
                .hosts()
                .getFirst()
                .routes()
                .getFirst()
                .match();
        RouteTable<String> table = RouteTable.of(match.alternatives().stream()
                .map(alternative -> Map.entry(MatchCompiler.compile(alternative), "route"))
                .toList());

        assertThat(matches(table, matching)).isTrue();
        assertThat(matches(table, other)).isFalse();
    }

    private static boolean matches(RouteTable<String> table, String target) {
        byte[] request = ("GET " + target + " HTTP/1.1\r\nHost: a\r\n\r\n").getBytes(US_ASCII);
        var head = new RequestHead(HeadLimits.DEFAULT);
        assertThat(head.parse(request, 0, request.length)).isEqualTo(request.length);
        var path = new RequestPath();
        assertThat(path.parsePlain(request, head.pathStart(), head.pathEnd())).isTrue();
        return table.find(head, path, InetAddress.ofLiteral("10.0.0.1")::getAddress) != null;
    }
}
