package io.headgate.configuration.filter.files;

import static io.headgate.configuration.filter.files.FileServerFixture.EARLIER;
import static io.headgate.configuration.filter.files.FileServerFixture.MODIFIED;
import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.proxy.files.FileCounter;
import io.headgate.testkit.Await;
import java.net.http.HttpClient.Version;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;
import tools.jackson.databind.json.JsonMapper;

/** Tests static files from the configuration to the wire. */
@ParameterizedClass
@EnumSource(Version.class)
final class FilesFilterTest {
    private static final String ETAG = "\"2ebc98a1-a\"";

    private final Version version;

    @TempDir
    private Path root;

    private FileServerFixture server;

    FilesFilterTest(Version version) {
        this.version = version;
    }

    @BeforeEach
    void createSite() throws Exception {
        server = new FileServerFixture(root, version);
        server.write("index.html", "home");
        server.write("digits.txt", "0123456789");
        server.write("docs/index.html", "docs");
        server.write("assets/app.mjs", "script");
    }

    @AfterEach
    void close() {
        server.close();
    }

    /** Returns the status, and the body or else the reason or the location. */
    private String send(String method, String target, String... headers) throws Exception {
        HttpResponse<String> response = server.send(method, target, headers);
        assertThat(response.version()).isEqualTo(version);
        String text = response.headers().firstValue("location").orElse(response.body());
        return (response.statusCode() + " " + text.replaceFirst("^\\d{3} [A-Za-z ]+: ", "")).strip();
    }

    private String get(String target, String... headers) throws Exception {
        return send("GET", target, headers);
    }

    private String header(String name, String target, String... headers) throws Exception {
        return String.join(" | ", server.send("GET", target, headers).headers().allValues(name));
    }

    @Test
    void servesFilesIndexesAndDirectoryRedirects() throws Exception {
        server.write("empty", "");
        server.write("gr%C3%B6%C3%9Fe%20a+b.txt", "encoded");
        server.serve("files: ROOT");

        assertThat(get("/")).isEqualTo("200 home");
        assertThat(get("/empty")).isEqualTo("200");
        assertThat(get("/gr%C3%B6%c3%9fe%20a+b.txt")).isEqualTo("200 encoded");
        assertThat(get("/docs?a=b")).isEqualTo("301 " + server.origin() + "/docs/?a=b");
        assertThat(get("/assets/")).isEqualTo("403 no-index");
        assertThat(get("/digits.txt/")).isEqualTo("404 no-file");
        assertThat(send("POST", "/digits.txt")).isEqualTo("405 file-method");
        HttpResponse<String> head = server.send("HEAD", "/digits.txt");
        assertThat(head.body()).isEmpty();
        assertThat(head.headers().map())
                .containsEntry("content-length", List.of("10"))
                .containsEntry("content-type", List.of("text/plain"))
                .containsEntry("last-modified", List.of(MODIFIED))
                .containsEntry("etag", List.of(ETAG))
                .containsKey("date");
        assertThat(server.count(FileCounter.FOUND)).isEqualTo(4);
        assertThat(server.count(FileCounter.MISSING)).isEqualTo(1);
    }

    @Test
    void canonicalRedirectsAddAndRemoveTheFinalSlash() throws Exception {
        server.serve("files: { root: ROOT, canonical-redirects: true, no-index: 404 }");

        assertThat(get("/docs?a=b")).isEqualTo("308 " + server.origin() + "/docs/?a=b");
        assertThat(get("/digits.txt//?a=b")).isEqualTo("308 " + server.origin() + "/digits.txt?a=b");
        assertThat(get("/assets")).isEqualTo("404 no-index");
        assertThat(get("/missing/")).isEqualTo("404 no-file");
        assertThat(send("DELETE", "/assets")).isEqualTo("404 no-index");
    }

    @Test
    void canonicalRedirectsApplyToEntriesOfTry() throws Exception {
        server.serve("files: { root: ROOT, canonical-redirects: true, try: [{ template: '${path}' }, /digits.txt] }");

        assertThat(get("/digits.txt/")).isEqualTo("308 " + server.origin() + "/digits.txt");
        assertThat(get("/missing/")).isEqualTo("200 0123456789");
    }

    @Test
    void withCanonicalRedirectsATestFindsAFileDespiteAFinalSlash() throws Exception {
        server.serve("files: { root: ROOT, canonical-redirects: true, try: [{ template: '${path}' }], found: 403 }");

        assertThat(get("/digits.txt/")).startsWith("403");
        assertThat(get("/docs/")).startsWith("404");
    }

    @Test
    void conditionsApplyInTheOrderOfRfc9110() throws Exception {
        server.serve("files: ROOT");
        String file = "/digits.txt";
        String whole = "200 0123456789";

        assertThat(get(file, "if-none-match", "\"x\", W/" + ETAG)).isEqualTo("304");
        assertThat(get(file, "if-none-match", "*")).isEqualTo("304");
        assertThat(get(file, "if-modified-since", MODIFIED)).isEqualTo("304");
        assertThat(get(file, "if-modified-since", EARLIER)).isEqualTo(whole);
        assertThat(get(file, "if-modified-since", "yesterday")).isEqualTo(whole);
        assertThat(get(file, "if-none-match", "\"x\"", "if-modified-since", MODIFIED))
                .isEqualTo(whole);
        assertThat(get(file, "if-match", "W/" + ETAG, "if-none-match", ETAG)).isEqualTo("412 precondition");
        assertThat(get(file, "if-unmodified-since", EARLIER)).isEqualTo("412 precondition");
        assertThat(get(file, "if-match", ETAG, "if-unmodified-since", EARLIER)).isEqualTo(whole);
        assertThat(get(file, "range", "bytes=2-4", "if-range", ETAG)).isEqualTo("206 234");
        assertThat(get(file, "range", "bytes=2-4", "if-range", MODIFIED)).isEqualTo("206 234");
        assertThat(get(file, "range", "bytes=2-4", "if-range", "W/" + ETAG)).isEqualTo(whole);
        assertThat(get(file, "range", "bytes=2-4", "if-range", EARLIER)).isEqualTo(whole);
        assertThat(get(file, "range", "bytes=10-")).isEqualTo("416 range");
        assertThat(header("content-range", file, "range", "bytes=10-")).isEqualTo("bytes */10");
    }

    @Test
    void noPathLeavesTheRootOrReachesAHiddenOrProtectedFile() throws Exception {
        server.write("www/private/key", "secret");
        server.write("www/.git/config", "secret");
        server.write("www/.well-known/.key", "secret");
        server.write("www/.well-known/security.txt", "contact");
        Files.createSymbolicLink(root.resolve("www/out"), root.resolve("docs"));
        Files.createSymbolicLink(root.resolve("www/assets"), root.resolve("assets"));
        server.serve(
                "files: { root: ROOT/www, symlinks: [ROOT/assets] }",
                "match: { path: /private }, respond: { status: 403 }",
                "match: { path: /by-query }, files: { root: ROOT/www, path: { template: '/${query.f}' } }",
                "match: { path: /all }, files: { root: ROOT/www, path: { template: '${rest}' }, hidden: true }");

        for (String path : List.of(
                "/../digits.txt",
                "/%2e%2e/digits.txt",
                "/..%2fdigits.txt",
                "/..%5cdigits.txt",
                "/all/..%2fdigits.txt",
                "/by-query?f=../digits.txt",
                "/by-query?f=%2e%2e%2fdigits.txt",
                "/private%2fkey",
                "//private/key",
                "/%70rivate/key",
                "/.well-known/security.txt%00",
                "/.well-known%2fsecurity.txt",
                "/.git/config",
                "/%2egit/config",
                "/.well-known/.key")) {
            assertThat(get(path)).as(path).matches("40[034].*");
        }
        assertThat(get("/out/index.html")).isEqualTo("404 link-outside-root");
        assertThat(get("/assets/app.mjs")).isEqualTo("200 script");
        assertThat(get("/.well-known/security.txt")).isEqualTo("200 contact");
        assertThat(get("/all/.git/config")).isEqualTo("200 secret");
    }

    @Test
    void theFirstEntryOfTryThatExistsIsServed() throws Exception {
        server.write("about.html", "about");
        server.serve(
                "files: { root: ROOT, try: [{ template: '${path}' }, { template: '${path}.html' }, /index.html] }",
                "match: { path: /docs }, files: { root: ROOT, try: [{ template: '${path}/' }], fallback: 410 }",
                "match: { path: /manual }, files: { root: ROOT, try: [/digits.txt/, /docs/] }");

        assertThat(get("/digits.txt")).isEqualTo("200 0123456789");
        assertThat(get("/about")).isEqualTo("200 about");
        assertThat(header("content-type", "/about")).isEqualTo("text/html");
        assertThat(get("/assets")).isEqualTo("200 home");
        assertThat(get("/users/7")).isEqualTo("200 home");
        assertThat(get("/docs")).isEqualTo("301 " + server.origin() + "/docs/");
        assertThat(get("/docs/")).isEqualTo("200 docs");
        assertThat(get("/docs/index.html")).isEqualTo("410 no-file");
        assertThat(get("/manual/any")).isEqualTo("200 docs");
    }

    @Test
    void whatIsMissingOrNotReadGoesToThePool() throws Exception {
        server.serve("files: { root: ROOT, index: [] }, pool: app");

        assertThat(get("/digits.txt")).isEqualTo("200 0123456789");
        assertThat(get("/users/7")).isEqualTo("200 app");
        assertThat(get("/")).isEqualTo("200 app");
        assertThat(send("POST", "/digits.txt")).isEqualTo("200 app");
    }

    @Test
    void anIndexAndAFallbackCanBeRoutedAgain() throws Exception {
        server.write("blog/index.php", "source code");
        server.serve(
                "files: { root: ROOT, index: [index.php, index.html], index-redirect: true,"
                        + " fallback: /index.php, no-index: /directory.php }",
                "match: { path: { regex: '.*[.]php' } }, redirect: { location: { template: '${path}${?query}' } }");

        assertThat(get("/blog/?p=1")).endsWith(" /blog/index.php?p=1");
        assertThat(send("POST", "/blog/")).endsWith(" /blog/index.php");
        assertThat(get("/docs/")).isEqualTo("200 docs");
        assertThat(get("/assets/")).endsWith(" /directory.php");
        assertThat(get("/missing?p=2")).endsWith(" /index.php?p=2");
    }

    @Test
    void aPrecompressedVariantHasItsOwnTagAndTheTypeOfTheOriginal() throws Exception {
        server.write("digits.txt.br", "as brotli.");
        server.write("digits.txt.gz", "as gzip...");
        server.write("backup.sql.gz", "no original");
        server.serve("files: { root: ROOT, precompressed: [zstd, br, gzip] }");

        HttpResponse<String> best = server.send("GET", "/digits.txt", "accept-encoding", "gzip, br, zstd");
        assertThat(best.body()).isEqualTo("as brotli.");
        assertThat(best.headers().map())
                .containsEntry("content-encoding", List.of("br"))
                .containsEntry("content-type", List.of("text/plain"))
                .containsEntry("etag", List.of("\"2ebc98a1-a-br\""));
        assertThat(get("/digits.txt", "accept-encoding", "gzip, br;q=0.5")).isEqualTo("200 as gzip...");
        assertThat(get("/digits.txt")).isEqualTo("200 0123456789");
        assertThat(header("vary", "/digits.txt", "if-none-match", ETAG)).isEqualTo("Accept-Encoding");
        assertThat(get("/backup.sql", "accept-encoding", "gzip")).isEqualTo("404 no-file");
    }

    @Test
    void aPrecompressedVariantThatIsOlderThanTheOriginalIsIgnored() throws Exception {
        Instant built = Instant.ofEpochSecond(1_800_000_000);
        Files.setLastModifiedTime(server.write("app.js", "new"), FileTime.from(built.plusMillis(900)));
        Files.setLastModifiedTime(server.write("app.js.br", "old as brotli"), FileTime.from(built.minusSeconds(1)));
        Files.setLastModifiedTime(server.write("app.js.gz", "new as gzip"), FileTime.from(built));
        server.serve("files: { root: ROOT, precompressed: [br, gzip] }");

        assertThat(get("/app.js", "accept-encoding", "br")).isEqualTo("200 new");
        assertThat(get("/app.js", "accept-encoding", "br, gzip")).isEqualTo("200 new as gzip");

        Files.setLastModifiedTime(server.write("app.js", "newer"), FileTime.from(built.plusSeconds(60)));
        Await.until(
                "the edit is served",
                () -> get("/app.js", "accept-encoding", "br, gzip").equals("200 newer"));
    }

    @Test
    void typesComeFromTheExtension() throws Exception {
        server.write("photo.AVIF", "");
        server.write("v1.2/README", "");
        server.serve("files: { root: ROOT, types: { TXT: text/x-mine }, default-type: a/b, charset: utf-8 }");

        assertThat(header("content-type", "/assets/app.mjs")).isEqualTo("text/javascript; charset=utf-8");
        assertThat(header("content-type", "/digits.txt")).isEqualTo("text/x-mine; charset=utf-8");
        assertThat(header("content-type", "/photo.AVIF")).isEqualTo("image/avif");
        assertThat(header("content-type", "/v1.2/README")).isEqualTo("a/b");
    }

    @Test
    void aSwappedRootAndANewFileAreNoticed() throws Exception {
        Files.createSymbolicLink(root.resolve("current"), Path.of("assets"));
        server.serve("files: ROOT/current");
        assertThat(get("/app.mjs")).isEqualTo("200 script");
        assertThat(get("/index.html")).isEqualTo("404 no-file");

        Path next = Files.createSymbolicLink(root.resolve("next"), Path.of("docs"));
        Files.move(next, root.resolve("current"), StandardCopyOption.ATOMIC_MOVE);

        assertThat(get("/index.html")).isEqualTo("200 docs");
        Await.until("the old file to go", () -> get("/app.mjs").equals("404 no-file"));
    }

    @Test
    void aFixedNameThatLinksOutOfTheRootIsNeverPassedOverOrServed(@TempDir Path outside) throws Exception {
        Files.createSymbolicLink(root.resolve("down"), Files.writeString(outside.resolve("page"), "secret"));
        Files.createSymbolicLink(root.resolve("dangling"), outside.resolve("none"));
        String[] routes = {
            "match: { path: /test }, files: { root: ROOT, try: [/down], found: 503 }, pool: app",
            "match: { path: /none }, files: { root: ROOT, try: [/dangling], found: 503 }, pool: app",
            "match: { path: /page }, files: { root: ROOT, try: [/down, /index.html] }, pool: app",
            "files: { root: ROOT, found: 503 }, pool: app"
        };

        server.serve(routes);
        assertThat(List.of(get("/test"), get("/none"), get("/page"), get("/down")))
                .containsExactly("503 file-exists", "200 app", "503 link-outside-root", "200 app");

        server.serveShared(routes);
        assertThat(List.of(get("/test"), get("/none"), get("/page"), get("/down")))
                .containsExactly("503 link-outside-root", "200 app", "503 link-outside-root", "200 app");
    }

    @Test
    void aLinkOutOfTheRootGets503OnlyWhereItStandsInForOtherContent(@TempDir Path outside) throws Exception {
        Files.createSymbolicLink(root.resolve("down"), Files.writeString(outside.resolve("page"), "secret"));
        String errorPage = "error-pages: [{ status: 503, internal-redirect: /down }]";
        server.serve(
                "match: { path: /entry }, files: { root: ROOT, try: [/down, /index.html] }",
                "match: { path: /fallback }, files: { root: ROOT, path: /down, fallback: 410 }",
                "match: { path: /pool }, files: { root: ROOT, path: /down }, pool: app",
                "match: { path: /as-page }, files: { root: ROOT, path: /down, found: 503 }, " + errorPage,
                "match: { path: /as-route }, files: { root: ROOT, path: /down, found: /only }",
                "match: { path: /only }, files: { root: ROOT, path: /down }",
                "match: { path: /last }, files: { root: ROOT, try: [/none, /down] }",
                "files: ROOT");

        for (String path : List.of("/entry", "/fallback", "/pool", "/as-page", "/as-route")) {
            assertThat(get(path)).as(path).isEqualTo("503 link-outside-root");
        }
        for (String path : List.of("/only", "/last", "/down")) {
            assertThat(get(path)).as(path).isEqualTo("404 link-outside-root");
        }
    }

    @Test
    void aNewFileIsFoundAtOnceByTryIndexAndFileTests() throws Exception {
        server.serve(
                "match: { path: /docs }, files: { root: ROOT, index: [new.html, index.html] }",
                "match: { path: /test }, files: { root: ROOT, try: [/maintenance], found: 503 }, pool: app",
                "match: { path: /later }, files: { root: ROOT/later, path: /a }",
                "files: { root: ROOT, try: [{ template: '${path}' }, /index.html] }");
        assertThat(List.of(get("/docs/"), get("/test"), get("/later"), get("/a/thumbnail")))
                .containsExactly("200 docs", "200 app", "404 no-file", "200 home");

        for (String name : List.of("docs/new.html", "maintenance", "later/a", "a/thumbnail")) {
            server.write(name, "new");
        }

        assertThat(List.of(get("/docs/"), get("/test"), get("/later"), get("/a/thumbnail")))
                .containsExactly("200 new", "503 file-exists", "200 new", "200 new");
    }

    @Test
    void withPrecompressedAlwaysEveryClientGetsAVariantEvenWithoutTheOriginal() throws Exception {
        server.write("digits.txt.gz", "as gzip");
        server.write("dump.txt.gz", "only gzip");
        server.write("dump.txt.br", "only brotli");
        server.serve("files: { root: ROOT, precompressed: [gzip, br], precompressed-always: true }");

        assertThat(get("/digits.txt", "accept-encoding", "br")).isEqualTo("200 as gzip");
        assertThat(get("/dump.txt")).isEqualTo("200 only gzip");
        assertThat(get("/dump.txt", "accept-encoding", "br")).isEqualTo("200 only brotli");
        assertThat(header("content-encoding", "/dump.txt")).isEqualTo("gzip");
        assertThat(get("/")).isEqualTo("200 home");
    }

    @Test
    void aListingHasOnlyWhatTheRouteWouldServe() throws Exception {
        for (String name : List.of(".env", ".well-known/a", "a%5Cb", "b/.well-known/a", "c")) {
            server.write("pub/" + name, "1");
        }
        Files.createSymbolicLink(root.resolve("pub/inside"), Path.of("c"));
        Files.createSymbolicLink(root.resolve("pub/outside"), Path.of("../digits.txt"));
        Files.createSymbolicLink(root.resolve("pub/docs"), Path.of("../docs"));
        Files.createSymbolicLink(root.resolve("pub/dangling"), Path.of("nowhere"));
        server.serve(
                "files: { root: ROOT/pub, listing: true, index: [] }",
                "match: { path: /all }, files: { root: ROOT/pub, path: { template: '${rest}' }, listing: html,"
                        + " hidden: true, symlinks: [ROOT/docs], canonical-redirects: true }");

        assertThat(links("/")).containsExactly("../", ".well-known/", "b/", "c", "inside");
        assertThat(links("/b/")).containsExactly("../");
        assertThat(links("/all/")).containsExactly("../", ".well-known/", "b/", "docs/", ".env", "c", "inside");
        assertThat(get("/docs/")).isEqualTo("404 link-outside-root");
        assertThat(get("/all/docs/")).isEqualTo("200 docs");
        assertThat(get("/b?q")).isEqualTo("301 " + server.origin() + "/b/?q");
        assertThat(get("/all")).isEqualTo("308 " + server.origin() + "/all/");
        assertThat(send("POST", "/b/")).isEqualTo("403 no-index");

        server.write("pub/b/new", "1");
        assertThat(links("/b/")).containsExactly("../", "new");
        HttpResponse<String> head = server.send("HEAD", "/b/");
        assertThat(head.body()).isEmpty();
        assertThat(head.headers().firstValue("content-length")).hasValue(header("content-length", "/b/"));
    }

    @Test
    void hideRemovesNamesAndPathsFromResponsesAndListings() throws Exception {
        for (String name :
                List.of("a.bak", "a.bak.txt", "%C3%A4.x", "ab.x", "b/c.bak/d", "b/old/e", "old/f", "b/index.html")) {
            server.write("pub/" + name, "1");
        }
        server.serve("files: { root: ROOT/pub, listing: true, hide: ['*.bak', '?.x', /old, '/*/index.html'] }");

        assertThat(links("/")).containsExactly("../", "b/", "a.bak.txt", "ab.x");
        assertThat(links("/b/")).containsExactly("../", "old/");
        assertThat(get("/b/old/e")).isEqualTo("200 1");
        for (String path : List.of("/a.ba%6b", "/%C3%A4.x", "/b/c.bak/d", "/old", "//old/f", "/b//index.html")) {
            assertThat(get(path)).as(path).isEqualTo("404 no-file");
        }
    }

    @Test
    void aListingEscapesEveryNameAndItsLinksLeadToTheFiles() throws Exception {
        String directory = "/%3Ci%3E/";
        List<String> names = List.of("%22%3E%3Cscript%3E%26", "a%0Ab", "javascript%3Aa%3F%23%25", "%C3%A4", "%FF");
        for (String name : names) {
            server.write(directory.substring(1) + name, name);
        }
        server.serve(
                "files: { root: ROOT, listing: true }",
                "match: { query: { json: '1' } }, files: { root: ROOT, listing: json }");

        assertThat(links(directory))
                .containsExactlyElementsOf(
                        Stream.concat(Stream.of("../"), names.stream()).toList());
        for (String name : names) {
            assertThat(get(directory + name)).isEqualTo("200 " + name);
        }
        assertThat(get(directory))
                .contains("Index of /&lt;i&gt;/", "&quot;&gt;&lt;script&gt;&amp;")
                .doesNotContain("<i>", "<script");
        byte[] json = server.send("GET", directory + "?json=1").body().getBytes(StandardCharsets.ISO_8859_1);
        assertThat(new JsonMapper().readTree(json).findValuesAsString("name"))
                .containsExactly("\"><script>&", "a\nb", "javascript:a?#%", "ä", "\ufffd");
    }

    private List<String> links(String target) throws Exception {
        return Pattern.compile("href=\"([^\"]*)\"")
                .matcher(get(target))
                .results()
                .map(link -> link.group(1))
                .toList();
    }
}
