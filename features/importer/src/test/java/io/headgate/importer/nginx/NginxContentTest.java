package io.headgate.importer.nginx;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.importer.source.Finding;
import io.headgate.importer.source.Verdict;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the form of the output, and the reports, for the directives that generate and edit responses. */
final class NginxContentTest extends NginxImportFixture {
    private static final String THREE_DIRECTORIES =
            "root /srv; add_header X-Frame-Options DENY; location /a/ {} location /b/ {} location / {}";

    /** Returns the output for a server on one line, without comments. */
    private String output(String server) throws IOException {
        return output(imported("server { " + server + " }"));
    }

    private List<String> reportedInServer(String server, Verdict verdict) throws IOException {
        return reported("server { " + server + " }", verdict);
    }

    @Test
    void aScriptNameThatNginxDoesNotSendIsReported() throws IOException {
        String php = "root /srv; location ~ \\.php$ { include %s; fastcgi_pass unix:/run/php.sock; }";

        assertThat(reportedInServer(php.formatted("fastcgi_params"), Verdict.DIFFERS))
                .contains("fastcgi_pass unix:/run/php.sock");
        assertThat(reportedInServer(php.formatted("fastcgi.conf"), Verdict.DIFFERS))
                .doesNotContain("fastcgi_pass unix:/run/php.sock");
    }

    @Test
    void linksThatLeadOutOfARootAreNamed() throws IOException {
        Path root = Files.createDirectories(directory.resolve("public/theme")).resolveSibling("");
        Path uploads = Files.createDirectory(directory.resolve("uploads"));
        Files.createSymbolicLink(root.resolve("theme/storage"), uploads);
        Files.createSymbolicLink(root.resolve("inside"), Path.of("theme"));
        Path current = Files.createSymbolicLink(directory.resolve("current"), root);

        assertThat(imported("server { root " + current + "; }").findings())
                .singleElement()
                .extracting(Finding::message)
                .asString()
                .contains("count as missing: theme/storage -> " + uploads.toRealPath() + ". List");
    }

    @Test
    void aHeaderOfMostRoutesMovesToTheHost() throws IOException {
        assertThat(output(THREE_DIRECTORIES + "location /c/ { add_header X-Other 1; }"))
                .containsOnlyOnce("x-frame-options: DENY")
                .containsOnlyOnce("remove: [x-frame-options]");
    }

    @Test
    void aHeaderStaysOnTheRoutesIfAnEndpointMaySendItsOwn() throws IOException {
        assertThat(output(THREE_DIRECTORIES + "location /c/ { add_header X-Other 1; " + PASS + " }"))
                .doesNotContain("remove: [x-frame-options]")
                .containsPattern("routes:(.*x-frame-options: DENY){3}");
    }

    @Test
    void aRouteThatHidesTheEndpointsHeaderStillAddsItsOwn() throws IOException {
        assertThat(output(THREE_DIRECTORIES + "location /c/ { proxy_hide_header X-Frame-Options; " + PASS + " }"))
                .containsPattern("remove: \\[x-frame-options] },? success: \\{ add: \\{ x-frame-options: DENY");
    }

    @Test
    void aRouteListsOnlyTheTypesOfFilesThatItCanServe() throws IOException {
        String rest = " location / { return 403; } root /srv;";
        assertThat(output("location = /robots.txt {} location ~* \\.(jpe?g|css)$ {}" + rest))
                .doesNotContain("types");
        assertThat(output("location ~ \\.(css|js)$ {}" + rest)).contains("types: { js: application/javascript }");
        assertThat(output("location ~ ^/lib/|\\.css$ {}" + rest)).contains("js: application/javascript");
    }

    @Test
    void uploadsThatAShortTableOfTypesOmitsAreNotServedAsDocuments() throws IOException {
        assertThat(output("root /srv; types { image/png png; }"))
                .contains(" html: application/octet-stream", " svg: application/octet-stream")
                .doesNotContain("png: application");
    }

    @Test
    void expiresDiffersOnlyForTheResponsesOfAnEndpoint() throws IOException {
        assertThat(imported("server { root /srv; expires 1h; }").findings().toString())
                .doesNotContain("no-store");
        assertThat(imported("server { expires 1h; location / { proxy_pass http://app:81; } }")
                        .findings()
                        .toString())
                .contains("keeps private and no-store");
    }

    @Test
    void validatorsAreReplacedInsteadOfAdded() throws IOException {
        assertThat(output("root /srv; etag off; add_header Last-Modified '';"))
                .contains("response: { remove: [etag] }", "success: { remove: [last-modified] }");
    }

    @Test
    void theInnerDirectiveOfHeadersMoreWins() throws IOException {
        assertThat(output("""
                        more_set_headers 'X-A: outer' 'X-B: kept' 'X-C: cleared';
                        location / { more_set_headers 'X-A: inner'; more_clear_headers X-C; return 204; }
                        """)).contains("set: { x-a: inner, x-b: kept }", "remove: [x-c]");
        assertThat(reportedInServer("more_clear_headers 'X-*-A';", Verdict.UNSUPPORTED))
                .hasSize(1);
    }

    @Test
    void aRegularExpressionForAPrefixRewritesLocations() throws IOException {
        assertThat(output("location / { proxy_redirect ~^/old(/.*)$ /new$1; " + PASS + " }"))
                .contains("{ from: /old/, to: /new/ }");
        assertThat(reportedInServer("location / { proxy_redirect ~^/(.*)$ /$1/x; " + PASS + " }", Verdict.UNSUPPORTED))
                .isEmpty();
    }

    @Test
    void whatAnEndpointMustNotSeeIsRemovedOrRejected() throws IOException {
        assertThat(output("""
                        location / {
                            proxy_method GET; proxy_pass_request_headers off; proxy_pass_request_body off;
                            proxy_set_header Accept $http_accept; proxy_pass http://10.0.0.1;
                        }
                        """))
                .contains("method: [GET, HEAD]", "max-body: 0", "remove-prefixes:", "${header.accept}", "status: 501");
    }

    @Test
    void aFallbackToTheRequestUriKeepsItsEncoding() throws IOException {
        assertThat(output("root /srv; try_files $uri /index.php$request_uri;")).contains("/index.php${escaped-path}");
    }

    @Test
    void requestsThatOnlyNginxWouldSendAreReported() throws IOException {
        assertThat(reportedInServer("""
                        location /api { proxy_pass http://10.0.0.1/; proxy_set_header Upgrade websocket; }
                        location /app/ { proxy_pass http://10.0.0.2/; proxy_set_header Upgrade $http_upgrade; }
                        """, Verdict.DIFFERS))
                .containsExactly("proxy_pass http://10.0.0.1/", "proxy_set_header Upgrade websocket");
    }
}
