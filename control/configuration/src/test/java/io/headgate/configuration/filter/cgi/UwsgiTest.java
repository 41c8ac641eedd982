package io.headgate.configuration.filter.cgi;

import static io.headgate.configuration.filter.cgi.CgiTestbed.variables;
import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.configuration.filter.CurlFilterFixture.CurlResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the uwsgi protocol from the configuration to a real uWSGI. */
@Tag("system-node")
final class UwsgiTest {
    private static final String HTTP_1 = "--http1.1";
    private static final String HTTP_2 = "--http2-prior-knowledge";

    @TempDir
    private static Path directory;

    private static CgiTestbed testbed;

    @BeforeAll
    static void start() throws Exception {
        testbed = new CgiTestbed(directory);
        testbed.write("app.py", """
                def application(environ, start_response):
                    path = environ['PATH_INFO']
                    if path == '/echo':
                        body = environ['wsgi.input'].read()
                    elif path == '/chunks':
                        start_response('200 OK', [('Transfer-Encoding', 'chunked')])
                        return [b'2\\r\\nok\\r\\n', b'' if environ['QUERY_STRING'] else b'0\\r\\n\\r\\n']
                    elif path == '/reject':
                        start_response('413 Too Large', [('Content-Length', '2')])
                        return [b'no']
                    else:
                        body = ''.join(f'{k}={v}\\n' for k, v in environ.items() if k.isupper()).encode('latin-1')
                    start_response('200 OK', [('Content-Length', '999999')] if path == '/short' else [])
                    return [body]
                """);
        testbed.start("app.sock", "/usr/bin/uwsgi_python3", "-s", "app.sock", "-b", "65535", "--wsgi-file", "app.py");
        testbed.serve("""
                hosts:
                  "*":
                    routes:
                      - { pool: app }
                      - match: { path: /mounted }
                        pool: app
                        rewrite: { prefix: / }
                        cgi: { variables: { SCRIPT_NAME: /mounted } }
                      - match: { path: /release }
                        pool: app
                        cgi: { root: current, resolve-root: true, keep-empty: [SCRIPT_NAME] }
                pools:
                  app: { protocol: uwsgi, endpoints: ["unix:app.sock"] }
                """);
    }

    @AfterAll
    static void stop() {
        testbed.close();
    }

    @Test
    void aRouteWithoutTheKeySendsTheVariablesThatNginxSends() throws Exception {
        String target = "/a%20b/%C3%A4?q=%20";
        Map<String, String> ours = variables(testbed.curl(HTTP_1, target));
        Map<String, String> theirs = variables(testbed.curlThroughNginx("""
                uwsgi_pass unix:%s/app.sock;
                uwsgi_param QUERY_STRING $query_string; uwsgi_param REQUEST_METHOD $request_method;
                uwsgi_param CONTENT_TYPE $content_type; uwsgi_param CONTENT_LENGTH $content_length;
                uwsgi_param REQUEST_URI $request_uri; uwsgi_param PATH_INFO $document_uri;
                uwsgi_param SERVER_PROTOCOL $server_protocol; uwsgi_param REQUEST_SCHEME $scheme;
                uwsgi_param REMOTE_ADDR $remote_addr; uwsgi_param SERVER_NAME $server_name;
                """.formatted(directory), target));

        assertThat(ours).containsKeys("SERVER_PORT", "REMOTE_PORT", "HTTP_HOST", "PATH_INFO");
        ours.keySet().removeIf(name -> name.matches(".*_PORT|HTTP_HOST|HTTP_X_.*"));
        theirs.remove("HTTP_HOST");
        assertThat(ours).isEqualTo(theirs);
    }

    @Test
    void theRootIsResolvedAndAnEmptyVariableIsKept() throws Exception {
        assertThat(testbed.curl(HTTP_1, "/release").body()).endsWith("no-script\n");
        Path release = Files.createDirectory(directory.resolve("one"));
        Files.createSymbolicLink(directory.resolve("current"), release);

        assertThat(variables(testbed.curl(HTTP_1, "/release")))
                .containsEntry("DOCUMENT_ROOT", release.toRealPath().toString())
                .containsEntry("SCRIPT_NAME", "");
    }

    @Test
    void aRewriteMountsTheApplicationBelowAPrefix() throws Exception {
        assertThat(variables(testbed.curl(HTTP_2, "/mounted/users?a")))
                .containsEntry("SCRIPT_NAME", "/mounted")
                .containsEntry("PATH_INFO", "/users")
                .containsEntry("REQUEST_URI", "/mounted/users?a");
    }

    @ParameterizedTest
    @ValueSource(strings = {HTTP_1, HTTP_2})
    void bodiesArriveWholeWithAndWithoutALength(String version) throws Exception {
        String body = testbed.writeBody("body" + version, 500_000);
        for (String framing : List.of("X-Framing: length", "Transfer-Encoding: chunked")) {
            CurlResponse response = testbed.curl(version, "/echo", "--data-binary", "@body" + version, "-H", framing);
            assertThat(response.exitCode()).isZero();
            assertThat(response.body().equals(body)).as(framing).isTrue();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"X-Framing: length", "Transfer-Encoding: chunked"})
    void aResponseBeforeTheEndOfTheBodyReachesTheClient(String framing) throws Exception {
        String name = "rejected" + framing.length();
        testbed.writeBody(name, 2_000_000);
        assertThat(testbed.curl(HTTP_1, "/reject", "-T", name, "-H", framing).body())
                .isEqualTo("no");
    }

    @Test
    void aTruncatedResponseIsAnErrorForTheClient() throws Exception {
        assertThat(testbed.curl(HTTP_1, "/short").exitCode()).isNotZero();
    }

    @ParameterizedTest
    @ValueSource(strings = {HTTP_1, HTTP_2})
    void aChunkedResponseIsDecodedAndNeedsItsLastChunk(String version) throws Exception {
        CurlResponse whole = testbed.curl(version, "/chunks");
        assertThat(whole.body()).isEqualTo("ok");
        assertThat(whole.exitCode()).isZero();
        assertThat(testbed.curl(version, "/chunks?cut").exitCode()).isNotZero();
    }

    @Test
    void variablesBeyondOnePacketAreRejected() throws Exception {
        String value = "v".repeat(40_000);
        assertThat(variables(testbed.curl(HTTP_1, "/", "-H", "A: " + value))).containsEntry("HTTP_A", value);
        assertThat(testbed.curl(HTTP_1, "/", "-H", "A: " + value, "-H", "B: " + value)
                        .status())
                .isEqualTo(431);
    }
}
