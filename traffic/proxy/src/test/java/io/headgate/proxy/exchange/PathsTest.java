package io.headgate.proxy.exchange;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.proxy.testing.RawHttp1Connection;
import io.headgate.proxy.testing.RunningProxy;
import io.headgate.proxy.testing.ScriptedEndpoint;
import io.headgate.proxy.testing.SnapshotBuilder;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks the request paths that endpoints receive. */
class PathsTest {
    @AutoClose
    private final RunningProxy proxy = new RunningProxy(1);

    @ParameterizedTest
    @CsvSource({
        "/fetch/https://images.example/a.png, /fetch/https://images.example/a.png",
        "/bucket//a//b?c=//d, /bucket//a//b?c=//d",
        "/projects/group%2fname, /projects/group%2fname",
        "/a/../b/%2e%2e/c/./d, /c/d",
        "//evil.example/a, /evil.example/a",
    })
    void anEndpointIsAskedForWhatTheClientAskedFor(String asked, String arrived) throws Exception {
        try (ScriptedEndpoint endpoint = ScriptedEndpoint.echoingHeads()) {
            proxy.serve(SnapshotBuilder.to(endpoint));
            assertThat(proxy.get(asked).body()).startsWith("GET " + arrived + " HTTP/1.1\r\n");
        }
    }

    /** File servers would decode the slash, and then give out what stands beside the folder that the route gives. */
    @Test
    void dotsBehindAnEncodedSlashDoNotLeadOutOfANewPrefix() throws Exception {
        try (ScriptedEndpoint endpoint = ScriptedEndpoint.echoingHeads()) {
            proxy.serve(SnapshotBuilder.to(endpoint).replace("/", "/open"));
            assertThat(proxy.get("/..%2Fprivate/file").head()).startsWith("HTTP/1.1 400 ");
            assertThat(proxy.get("/in%2F..%2Ffile").body()).startsWith("GET /open/in%2F..%2Ffile HTTP/1.1");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"*", "/"})
    void whetherThereIsAServerIsAnsweredWithoutAnEndpoint(String target) throws Exception {
        try (ScriptedEndpoint endpoint = ScriptedEndpoint.saying("x")) {
            proxy.serve(SnapshotBuilder.to(endpoint));
            String hops = target.equals("*") ? "" : "Max-Forwards: 0\r\n";
            RawHttp1Connection.Message answer =
                    proxy.exchange("OPTIONS " + target + " HTTP/1.1\r\nHost: a\r\n" + hops + "\r\n");
            assertThat(answer.status()).isEqualTo(200);
            assertThat(endpoint.requests()).isEmpty();
        }
    }
}
