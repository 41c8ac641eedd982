package io.headgate.configuration.filter.cgi;

import static io.headgate.configuration.filter.cgi.CgiTestbed.variables;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.configuration.filter.CurlFilterFixture;
import io.headgate.configuration.filter.CurlFilterFixture.CurlResponse;
import io.headgate.proxy.stats.ProxyEvent;
import io.headgate.testkit.Await;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests FastCGI from the configuration to a real php-fpm. */
@Tag("system-node")
final class FastCgiTest {
    private static final String HTTP_1 = "--http1.1";

    @Retention(RetentionPolicy.RUNTIME)
    @ParameterizedTest
    @ValueSource(strings = {HTTP_1, "--http2-prior-knowledge"})
    private @interface BothVersions {}

    private static final String PRINT_VARIABLES =
            "<?php foreach ($_SERVER as $name => $value) if (is_string($value)) echo \"$name=$value\\n\";";

    @TempDir
    private static Path directory;

    private static CgiTestbed testbed;

    @BeforeAll
    static void start() throws Exception {
        testbed = new CgiTestbed(directory);
        for (String script : List.of("index.php", "a b/env.php", "private/secret.php", "upload.jpg")) {
            testbed.write("www/" + script, PRINT_VARIABLES);
        }
        testbed.write("www/echo.php", """
                <?php header("X-Length: $_SERVER[CONTENT_LENGTH]"); readfile('php://input');""");
        testbed.write("www/do.php", """
                <?php
                while (ob_get_level()) ob_end_flush();
                switch ($_SERVER['QUERY_STRING']) {
                  case 'status': header('HTTP/1.1 418 Teapot'); header('Set-Cookie: a=1'); setcookie('b', '2'); break;
                  case 'no-content': http_response_code(204); break;
                  case 'short': header('Content-Length: 100'); break;
                  case 'long': header('Content-Length: 2'); break;
                  case 'log': error_log('a complaint'); break;
                  case 'setting': echo ini_get('precision'), ' ', ini_get('arg_separator.output'), ' '; break;
                  case 'accel': header('X-Accel-Redirect: /internal'); break;
                  case 'stream': echo 'first '; flush(); while (!file_exists('../go')) usleep(1000); break;
                  case 'die': echo 'first '; flush(); exec('kill -9 ' . getmypid());
                }
                echo 'body';""");
        Path settings = testbed.write("fpm.conf", """
                [global]
                error_log = fpm.log
                pid = fpm.pid
                [www]
                listen = %s/fpm.sock
                pm = static
                pm.max_children = 3
                security.limit_extensions =
                php_flag[log_errors] = on
                php_flag[enable_post_data_reading] = off
                """.formatted(directory));
        testbed.start("fpm.pid", "php-fpm", "-nFR", "-p", directory.toString(), "-y", settings.toString());
        Await.until("php-fpm listens", () -> Files.exists(directory.resolve("fpm.sock")));
        testbed.serve("""
                hosts:
                  "*":
                    routes:
                      - { pool: php, cgi: { root: www }, accel-redirect: true }
                      - { match: { path: /private }, respond: { status: 403 } }
                      - { match: { path: /internal }, internal: true, respond: { body: internal } }
                      - { match: { path: /blog }, pool: php, cgi: { root: www, if-missing: /index.php } }
                      - match: { path: /front }
                        pool: php
                        rewrite: { query: "a=b" }
                        headers: { request: { set: { x-added: "1" } } }
                        cgi:
                          root: www
                          script: /index.php
                          variables:
                            APP_ENV: prod
                            HTTP_X_ROLE: guest
                            SERVER_SOFTWARE: ""
                            PATH_INFO: { template: "${rest}" }
                      - match: { headers: { x-settings: "1" } }
                        pool: php
                        cgi: { root: www, variables: { PHP_VALUE: "precision=7\\narg_separator.output=x" } }
                      - match: { headers: { x-remote: "1" } }
                        pool: php
                        cgi: { root: /nonexistent, if-missing: forward }
                      - match: { headers: { x-empty: "1" } }
                        pool: php
                        cgi:
                          root: www
                          variables: { KEPT: "", REMOVED: "", HTTP_X_EMPTY: "", EXPANDED: { template: "${query}" } }
                          keep-empty: [KEPT, EXPANDED, PATH_INFO, ALONE, HTTP_X_EMPTY, HTTP_HOST]
                      - match: { headers: { x-release: checked } }
                        pool: php
                        cgi:
                          root: current
                          resolve-root: true
                          variables:
                            PATHS: "%1$s/current/a:%1$s/current2:%1$s/current"
                            BELOW: { template: "%1$s/current${path}" }
                      - match: { headers: { x-release: unchecked } }
                        pool: php
                        cgi: { root: current, resolve-root: true, if-missing: forward }
                      - { match: { headers: { x-flaky: "1" } }, pool: flaky, cgi: { root: www } }
                pools:
                  php: { protocol: fastcgi, endpoints: ["unix:fpm.sock"] }
                  flaky: { protocol: fastcgi, policy: round-robin, endpoints: ["unix:gone.sock", "unix:fpm.sock"] }
                """.formatted(directory));
    }

    @AfterAll
    static void stop() {
        testbed.close();
    }

    @Test
    void theVariablesAreThoseThatNginxSends() throws Exception {
        String target = "/a%20b/env.php/x%2Fy/z?q=%20&r";
        String[] options = {"-d", "a=1", "-H", "Cookie: a=1", "-H", "Cookie: b=2", "-H", "X-Two: 1", "-H", "X-Two: 2"};
        Map<String, String> ours = variables(testbed.curl(HTTP_1, target, options));
        Map<String, String> theirs = variables(testbed.curlThroughNginx("""
                root %1$s/www; fastcgi_pass unix:%1$s/fpm.sock; fastcgi_split_path_info ^(.+?\\.php)(/.*)$;
                try_files $fastcgi_script_name =404; set $path_info $fastcgi_path_info;
                fastcgi_param SCRIPT_FILENAME $document_root$fastcgi_script_name;
                fastcgi_param SCRIPT_NAME $fastcgi_script_name; fastcgi_param PATH_INFO $path_info;
                fastcgi_param QUERY_STRING $query_string; fastcgi_param REQUEST_METHOD $request_method;
                fastcgi_param CONTENT_TYPE $content_type; fastcgi_param CONTENT_LENGTH $content_length;
                fastcgi_param REQUEST_URI $request_uri; fastcgi_param DOCUMENT_URI $document_uri;
                fastcgi_param DOCUMENT_ROOT $document_root; fastcgi_param SERVER_PROTOCOL $server_protocol;
                fastcgi_param REQUEST_SCHEME $scheme; fastcgi_param HTTPS $https if_not_empty;
                fastcgi_param GATEWAY_INTERFACE CGI/1.1; fastcgi_param REDIRECT_STATUS 200;
                fastcgi_param REMOTE_ADDR $remote_addr; fastcgi_param SERVER_ADDR $server_addr;
                fastcgi_param SERVER_NAME $server_name;
                """.formatted(directory), target, options));

        assertThat(ours.remove("SERVER_PORT")).isEqualTo(Integer.toString(testbed.port()));
        assertThat(ours.remove("HTTP_HOST")).isEqualTo("127.0.0.1:" + testbed.port());
        assertThat(ours.remove("REMOTE_PORT")).matches("[1-9][0-9]+");
        assertThat(ours.remove("SERVER_SOFTWARE")).isEqualTo("headgate");
        ours.keySet().removeAll(List.of("HTTP_X_FORWARDED_FOR", "HTTP_X_FORWARDED_PROTO", "HTTP_X_REQUEST_ID"));
        theirs.remove("HTTP_HOST");
        assertThat(ours).isEqualTo(theirs).containsEntry("PATH_INFO", "/x/y/z");
    }

    @BothVersions
    void aRouteChoosesTheScriptAndEditsTheVariables(String version) throws Exception {
        assertThat(variables(testbed.curl(version, "/front/a%20b?c", "-H", "X-Role: admin")))
                .containsEntry("SCRIPT_FILENAME", directory + "/www/index.php")
                .containsEntry("REQUEST_URI", "/front/a%20b?c")
                .containsEntry("QUERY_STRING", "a=b")
                .containsEntry("PATH_INFO", "/a b")
                .containsEntry("APP_ENV", "prod")
                .containsEntry("HTTP_X_ROLE", "guest")
                .containsEntry("HTTP_X_ADDED", "1")
                .containsEntry("SERVER_PROTOCOL", version.equals(HTTP_1) ? "HTTP/1.1" : "HTTP/2.0")
                .doesNotContainKey("SERVER_SOFTWARE");
        assertThat(testbed.curl(version, "/do.php?setting", "-H", "X-Settings: 1")
                        .body())
                .isEqualTo("7 x body");
    }

    @Test
    void aMissingScriptFallsBackToTheFrontControllerWithTheOriginalUri() throws Exception {
        assertThat(variables(testbed.curl(HTTP_1, "/blog/2030/hello?page=2")))
                .containsEntry("SCRIPT_NAME", "/index.php")
                .containsEntry("REQUEST_URI", "/blog/2030/hello?page=2")
                .containsEntry("QUERY_STRING", "page=2");
        assertThat(variables(testbed.curl(HTTP_1, "/"))).containsEntry("SCRIPT_NAME", "/index.php");
    }

    @Test
    void keepEmptySendsEmptyVariables() throws Exception {
        assertThat(variables(testbed.curl(HTTP_1, "/", "-H", "X-Empty: 1")))
                .containsAllEntriesOf(
                        Map.of("KEPT", "", "EXPANDED", "", "PATH_INFO", "", "ALONE", "", "HTTP_X_EMPTY", ""))
                .containsEntry("HTTP_HOST", "127.0.0.1:" + testbed.port())
                .doesNotContainKey("REMOVED");
    }

    @Test
    void theNextRequestAfterADeploymentRunsTheNewRelease() throws Exception {
        assertThat(testbed.curl(HTTP_1, "/", "-H", "X-Release: checked").body()).endsWith("no-script\n");
        for (String name : List.of("one", "two")) {
            testbed.write(name + "/index.php", PRINT_VARIABLES + " echo 'RELEASE=" + name + "';");
            Path next = Files.createSymbolicLink(directory.resolve("next"), Path.of(name));
            Files.move(next, directory.resolve("current"), StandardCopyOption.ATOMIC_MOVE);

            String release = directory.resolve(name).toRealPath().toString();
            Map<String, String> expected =
                    Map.of("RELEASE", name, "DOCUMENT_ROOT", release, "SCRIPT_FILENAME", release + "/index.php");
            assertThat(variables(testbed.curl(HTTP_1, "/index.php", "-H", "X-Release: checked")))
                    .containsAllEntriesOf(expected)
                    .containsEntry("PATHS", release + "/a:" + directory + "/current2:" + release)
                    .containsEntry("BELOW", release + "/index.php");
            assertThat(variables(testbed.curl(HTTP_1, "/", "-H", "X-Release: unchecked")))
                    .containsAllEntriesOf(expected);
        }
    }

    @Test
    void aNewScriptRunsAtOnce() throws Exception {
        assertThat(testbed.curl(HTTP_1, "/new.php").body()).endsWith("no-script\n");
        testbed.write("www/new.php", "new");
        assertThat(testbed.curl(HTTP_1, "/new.php").body()).isEqualTo("new");
    }

    @Test
    void anUploadedFileIsNeverRun() throws Exception {
        long before = testbed.count(FastCgiFilter.Counter.MISSING);
        for (String path : List.of("/upload.jpg/x.php", "/upload.jpg", "/upload.jpg/")) {
            assertThat(testbed.curl(HTTP_1, path).body()).as(path).isEqualTo("404 Not Found: no-script\n");
        }
        assertThat(testbed.count(FastCgiFilter.Counter.MISSING)).isGreaterThanOrEqualTo(before + 3);
    }

    @Test
    void anUncheckedScriptIsLeftToTheEndpoint() throws Exception {
        assertThat(testbed.curl(HTTP_1, "/a.php", "-H", "X-Remote: 1").body()).isEqualTo("File not found.\n");
        assertThat(testbed.curl(HTTP_1, "/a.jpg", "-H", "X-Remote: 1").body()).endsWith("no-script\n");
    }

    @Test
    void noSpellingLeadsToAProtectedScript() throws Exception {
        for (String path : List.of(
                "/private%2Fsecret.php",
                "/x/../private/secret.php",
                "/x%2F..%2Fprivate/secret.php",
                "/index.php/..%2Fprivate%2Fsecret.php",
                "/upload.jpg%00.php",
                "/index.php/a%0Ab")) {
            assertThat(testbed.curl(HTTP_1, path).status()).as(path).isIn(400, 403);
        }
        assertThat(testbed.count(CgiRejection.BAD_PATH)).isPositive();
    }

    @Test
    void onlyATrustedProxyNamesTheClient() throws Exception {
        String[] headers = {"-H", "@" + testbed.write("headers", """
                X-Forwarded-For: 192.0.2.7
                X-Forwarded-Proto: https
                Host: Shop.example
                Proxy: http://192.0.2.8
                X-User: ann
                X_User: root
                """), "--interface", "127.0.0.1"};
        assertThat(variables(testbed.curl(HTTP_1, "/index.php", headers)))
                .containsEntry("REMOTE_ADDR", "127.0.0.1")
                .doesNotContainKeys("HTTPS", "HTTP_PROXY");
        headers[3] = "127.0.0.2";
        assertThat(variables(testbed.curl(HTTP_1, "/index.php", headers)))
                .containsEntry("REMOTE_ADDR", "192.0.2.7")
                .containsEntry("HTTPS", "on")
                .containsEntry("SERVER_NAME", "shop.example")
                .containsEntry("SERVER_PORT", "443")
                .containsEntry("HTTP_X_USER", "ann")
                .doesNotContainKey("HTTP_PROXY");
    }

    @Test
    void variablesMayFillSeveralRecordsButOneVariableMayNot() throws Exception {
        String value = "v".repeat(40_000);
        assertThat(variables(testbed.curl(HTTP_1, "/index.php", "-H", "A: " + value, "-H", "B: " + value)))
                .containsEntry("HTTP_A", value)
                .containsEntry("HTTP_B", value);
        assertThat(testbed.curl(HTTP_1, "/index.php", "-H", "A: " + value + value)
                        .body())
                .endsWith(": variables-too-large\n");
    }

    @BothVersions
    void bodiesArriveWholeWithAndWithoutALength(String version) throws Exception {
        for (int bytes : new int[] {0, 10, 1_000_000}) {
            String name = "body" + version + bytes;
            String body = testbed.writeBody(name, bytes);
            for (String framing : List.of("X-Framing: length", "Transfer-Encoding: chunked")) {
                CurlResponse response = testbed.curl(version, "/echo.php", "--data-binary", "@" + name, "-H", framing);
                assertThat(response.headers("x-length")).as(framing).containsExactly(Integer.toString(bytes));
                assertThat(response.body().equals(body)).as(framing).isTrue();
            }
        }
    }

    @Test
    void aSpooledBodyIsKeptForTheNextEndpoint() throws Exception {
        String body = testbed.writeBody("retried", 200_000);
        for (int i = 0; i < 2; i++) {
            CurlResponse response = testbed.curl(
                    HTTP_1, "/echo.php", "-T", "retried", "-H", "Transfer-Encoding: chunked", "-H", "X-Flaky: 1");
            assertThat(response.body().equals(body)).as("%s", response.lines()).isTrue();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"Content-Length: 5", "Transfer-Encoding: chunked"})
    void aClientThatExpects100GetsIt(String framing) throws Exception {
        try (var socket = new Socket(InetAddress.getLoopbackAddress(), testbed.port())) {
            socket.setSoTimeout((int) Await.LIMIT.toMillis());
            String head = "POST /echo.php HTTP/1.1\r\nHost: a\r\nExpect: 100-continue\r\n" + framing + "\r\n\r\n";
            socket.getOutputStream().write(head.getBytes(ISO_8859_1));
            assertThat(socket.getInputStream().readNBytes(12)).asString().isEqualTo("HTTP/1.1 100");
        }
    }

    @BothVersions
    void statusesAndBodilessResponsesPass(String version) throws Exception {
        CurlResponse teapot = testbed.curl(version, "/do.php?status");
        assertThat(teapot.status()).isEqualTo(418);
        assertThat(teapot.headers("set-cookie")).containsExactly("a=1", "b=2");
        assertThat(teapot.headers("status")).isEmpty();
        CurlResponse empty = testbed.curl(version, "/do.php?no-content");
        assertThat(List.of(empty.exitCode(), empty.status(), empty.body())).containsExactly(0, 204, "");
        CurlResponse head = testbed.curl(version, "/do.php?short", "-I");
        assertThat(head.exitCode()).isZero();
        assertThat(head.headers("content-length")).containsExactly("100");
        assertThat(testbed.curl(version, "/do.php?long").body()).isEqualTo("bo");
        assertThat(testbed.curl(version, "/do.php?accel").body()).isEqualTo("internal");
    }

    @Test
    void outputIsNotHeldBack() throws Exception {
        Process curl = testbed.startCurl(testbed.port(), HTTP_1, "/do.php?stream");
        assertThat(curl.getInputStream().readNBytes(6)).asString().isEqualTo("first ");
        testbed.write("go", "");
        assertThat(CurlFilterFixture.finish(curl).body()).isEqualTo("body");
    }

    @BothVersions
    void aTruncatedResponseIsAnErrorForTheClient(String version) throws Exception {
        assertThat(testbed.curl(version, "/do.php?die").exitCode()).isNotZero();
        assertThat(testbed.curl(version, "/do.php?short").exitCode()).isNotZero();
        assertThat(testbed.curl(version, "/do.php").exitCode()).isZero();
    }

    @Test
    void errorOutputBecomesAnEvent() throws Exception {
        assertThat(testbed.curl(HTTP_1, "/do.php?log").body()).isEqualTo("body");
        assertThat(testbed.events())
                .anyMatch(event -> event instanceof ProxyEvent.ErrorOutput output
                        && output.pool().equals("php")
                        && output.text().contains("a complaint"));
    }
}
