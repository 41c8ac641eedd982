package io.headgate.configuration.filter.files;

import static io.headgate.configuration.filter.files.FileServerFixture.EARLIER;
import static io.headgate.configuration.filter.files.FileServerFixture.MODIFIED;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.testkit.Await;
import io.headgate.testkit.Counterparts;
import io.headgate.testkit.FreePorts;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.http.HttpClient.Version;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.zip.GZIPOutputStream;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compares static files with nginx, and loads a site in Chromium. */
final class FilesCounterpartsTest {
    /** A method, a target, and headers. */
    private static final String REQUESTS = """
            GET /
            GET /docs?a=b
            GET /docs/
            GET //docs//index.html
            GET /docs/../digits.txt
            GET /assets/
            GET /missing
            GET /missing/
            GET /digits.txt/
            GET /digits.txt/x
            GET /empty.txt
            GET /empty.txt|range|bytes=0-
            GET /fifo
            GET /%C3%A4%20b.txt
            GET /large.bin
            GET /large.bin|range|bytes=100-99999
            GET /large.bin|range|bytes=-70000,0-9
            HEAD /large.bin
            POST /digits.txt
            POST /missing
            POST /docs
            DELETE /digits.txt
            DELETE /missing
            OPTIONS /
            PUT /docs
            PUT /app/missing
            GET /digits.txt|range|bytes=-3
            GET /digits.txt|range|bytes=4-100
            GET /digits.txt|range|bytes=0-1,5-6,20-
            GET /digits.txt|range|bytes=0-8,1-9
            GET /digits.txt|range|bytes=10-
            GET /digits.txt|range|bytes=5-2
            GET /digits.txt|range|bytes=x
            GET /digits.txt|range|lines=1-2
            GET /digits.txt|range|bytes=1-2|if-range|"2ebc98a1-a"
            GET /digits.txt|range|bytes=1-2|if-range|EARLIER
            GET /digits.txt|if-none-match|W/"2ebc98a1-a"
            GET /digits.txt|if-match|"other"
            GET /digits.txt|if-modified-since|MODIFIED
            GET /digits.txt|if-unmodified-since|EARLIER
            GET /alias
            GET /alias/
            GET /alias/index.html
            GET /app/users/7
            GET /app/sub
            GET /app/sub/
            GET /list
            GET /list/
            GET /list/sub%20%3Cdirectory%3E/
            HEAD /list/
            POST /list/
            GET /json/
            GET /json/empty/
            GET /always/only.txt
            GET /always/plain.txt
            """;

    @TempDir
    private Path root;

    @TempDir
    private Path scratch;

    private final List<Process> processes = new ArrayList<>();
    private FileServerFixture server;

    @BeforeEach
    void start() throws Exception {
        server = new FileServerFixture(root, Version.HTTP_1_1);
    }

    @AfterEach
    void stop() throws InterruptedException {
        server.close();
        for (Process process : processes) {
            process.destroy();
            process.waitFor();
        }
    }

    private Process run(String... command) throws IOException {
        Process process = new ProcessBuilder(command)
                .redirectError(scratch.resolve("log").toFile())
                .start();
        processes.add(process);
        return process;
    }

    @Test
    @Tag("system-proxy")
    void respondsAsNginxDoes() throws Exception {
        Counterparts.require("nginx");
        for (String name :
                List.of("index.html", "docs/index.html", "assets/a", "%C3%A4%20b.txt", "app/sub/index.html")) {
            server.write(name, name);
        }
        server.write("digits.txt", "0123456789");
        server.write("empty.txt", "");
        server.write("large.bin", "0123456789abc".repeat(10_000));
        assertThat(run("mkfifo", root + "/fifo").waitFor()).isZero();
        for (String name :
                List.of("a%26%22b", "B", "%C3%A4", "c".repeat(50), "%C3%A4".repeat(51), "d".repeat(50) + "/a")) {
            server.write("list/" + name, name);
        }
        server.write("list/sub%20%3Cdirectory%3E/.hidden", "");
        server.write("always/only.txt.gz", "compressed");
        server.write("always/plain.txt", "plain");
        Files.createDirectory(root.resolve("list/empty"));
        server.serve(
                "files: ROOT",
                "match: { path: /list }, files: { root: ROOT, listing: true }",
                "match: { path: /json }, files: { root: ROOT/list, path: { template: '${rest}' }, listing: json }",
                "match: { path: /always }, files: { root: ROOT, precompressed: [gzip], precompressed-always: true }",
                "match: { path: /alias }, files: { root: ROOT/docs, path: { template: '${rest}' } }",
                "match: { path: /app }, files: { root: ROOT,"
                        + " try: [{ template: '${path}' }, { template: '${path}/' }], fallback: /index.html }");
        String nginx = startNginx("""
                root ROOT;
                location /list { autoindex on; charset utf-8; }
                location /json { alias ROOT/list; autoindex on; autoindex_format json; }
                location /always { gzip_static always; }
                location /alias { alias ROOT/docs; }
                location /app { try_files $uri $uri/ /index.html; }
                """);

        var softly = new SoftAssertions();
        for (String request : REQUESTS.lines().toList()) {
            softly.assertThat(describe(server.origin(), request)).as(request).isEqualTo(describe(nginx, request));
        }
        softly.assertAll();
    }

    private String startNginx(String locations) throws Exception {
        int port = FreePorts.next();
        Path configuration = Files.writeString(
                scratch.resolve("nginx.conf"), """
                user root; # ignored unless the test runs as root
                daemon off;
                master_process off;
                pid nginx.pid;
                events {}
                http {
                  access_log off;
                  client_body_temp_path a; proxy_temp_path b; fastcgi_temp_path c; uwsgi_temp_path d; scgi_temp_path e;
                  types { text/html html; text/plain txt; }
                  default_type application/octet-stream;
                  server { listen 127.0.0.1:%d; %s }
                }
                """.formatted(port, locations.replace("ROOT", root.toString())));
        run("nginx", "-p", scratch.toString(), "-c", configuration.toString(), "-e", "stderr");
        String origin = "http://localhost:" + port;
        Await.until("nginx to listen", () -> {
            try {
                return server.sendTo(origin, "GET", "/").statusCode() == 200;
            } catch (IOException _) {
                return false;
            }
        });
        return origin;
    }

    /** Returns the parts of a response that must be equal. The bodies of errors and redirects are not among them. */
    private String describe(String origin, String request) throws Exception {
        List<String> words = List.of(request.replaceFirst(" ", "|")
                .replace("MODIFIED", MODIFIED)
                .replace("EARLIER", EARLIER)
                .split("\\|", -1));
        String[] headers = words.subList(2, words.size()).toArray(String[]::new);
        HttpResponse<String> response = server.sendTo(origin, words.get(0), words.get(1), headers);
        List<String> names = new ArrayList<>(List.of("location", "content-range"));
        boolean hasFile = response.statusCode() < 300;
        if (hasFile || response.statusCode() == 304) {
            names.addAll(List.of("content-type", "last-modified", "etag", "accept-ranges"));
        }
        if (response.headers().firstValue("content-encoding").isPresent()) {
            names.remove("etag"); // A variant's tag names its encoding, unlike in nginx.
            names.add("content-encoding");
        }
        var text = new StringBuilder().append(response.statusCode());
        names.forEach(name -> text.append(response.headers().allValues(name)));
        text.append(hasFile ? response.body() : "");
        return text.toString()
                .toLowerCase(Locale.ROOT)
                .replace(origin, "")
                .replaceAll("(boundary=|--)[0-9a-f]{16,}", "$1");
    }

    @Test
    @Tag("exhaustive")
    void chromiumLoadsACompressedSiteOverHttp2() throws Exception {
        Counterparts.require("chromium");
        String padding = "/* " + "compressible ".repeat(10_000) + "*/";
        server.write("index.html", """
                <!doctype html><link rel="icon" href="data:,"><link rel="stylesheet" href="site.css">
                <body><script type="module" src="app.mjs"></script></body>
                """);
        server.write("site.css", padding + "body { color: rgb(1, 2, 3) }");
        server.write("stored.mjs", "export const source = 'original';");
        server.write("stored.mjs.gz", gzip("export const source = 'precompressed';" + padding));
        server.write("app.mjs", padding + """
                import { source } from './stored.mjs';
                addEventListener('load', () => {
                  const loads = performance.getEntriesByType('resource').map(load =>
                    `${load.name.split('/').pop()} ${load.nextHopProtocol} ${load.encodedBodySize < 5000}`);
                  document.body.textContent = [source, getComputedStyle(document.body).color, ...loads.sort()].join();
                });
                """);
        server.serve("files: { root: ROOT, precompressed: [gzip] }, compress: true");

        Process chromium = run(
                "chromium",
                "--headless",
                "--no-sandbox",
                "--disable-gpu",
                "--disable-background-networking",
                "--no-proxy-server",
                "--host-resolver-rules=MAP localhost 127.0.0.1, MAP * ~NOTFOUND",
                "--ignore-certificate-errors",
                "--user-data-dir=" + scratch.resolve("profile"),
                "--dump-dom",
                "https://localhost:" + server.tlsPort + "/");

        assertThat(new String(chromium.getInputStream().readAllBytes(), ISO_8859_1))
                .contains("precompressed,rgb(1, 2, 3),app.mjs h2 true,site.css h2 true,stored.mjs h2 true");
    }

    private static String gzip(String text) throws IOException {
        var bytes = new ByteArrayOutputStream();
        try (var out = new GZIPOutputStream(bytes)) {
            out.write(text.getBytes(ISO_8859_1));
        }
        return bytes.toString(ISO_8859_1);
    }
}
