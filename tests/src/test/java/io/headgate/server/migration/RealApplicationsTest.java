package io.headgate.server.migration;

import static io.headgate.server.testing.RunningStore.headgate;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.server.testing.NodeProcess;
import io.headgate.server.testing.RunningStore.Run;
import io.headgate.testkit.Await;
import io.headgate.testkit.Counterparts;
import io.headgate.testkit.FreePorts;
import io.headgate.testkit.ProcessTree;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Runs Django, PHP and git behind nginx and behind the import of the same file, and expects the same of both. Each
 * application has one worker, so a client that occupies it would block the next.
 */
@Tag("system-proxy")
@Timeout(300)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class RealApplicationsTest {
    private static final Path RESOURCES = Path.of("src/test/resources/io/headgate/server/applications");

    enum Front {
        NGINX,
        HEADGATE
    }

    private record Server(int port, Path log, long pid) {
        String url(String path) {
            return "http://127.0.0.1:" + port + path;
        }
    }

    private final List<AutoCloseable> started = new ArrayList<>();
    private final Map<Front, Server> servers = new EnumMap<>(Front.class);
    private Path directory = Path.of("");

    @BeforeAll
    void start(@TempDir Path temporary) throws Exception {
        Counterparts.require("nginx", "gunicorn", "php-fpm", "fcgiwrap", "git", "curl");
        directory = temporary;
        startHeadgate();
        startNginx();
        Files.copy(RESOURCES.resolve("shop.py"), directory.resolve("shop.py"));
        start("gunicorn", "--timeout", "0", "--bind", "unix:" + directory + "/django.sock", "shop");
        write("fpm.conf", """
                [global]
                error_log = @DIRECTORY@/fpm.log
                [www]
                listen = @DIRECTORY@/php.sock
                pm = static
                pm.max_children = 1
                """);
        start("php-fpm", "-n", "-F", "-R", "-d", "zend_extension=opcache", "-y", directory + "/fpm.conf");
        start("fcgiwrap", "-s", "unix:" + directory + "/cgi.sock");
        for (String socket : List.of("django.sock", "php.sock", "cgi.sock")) {
            Await.until(socket, () -> Files.exists(directory.resolve(socket)));
        }
        for (Server server : servers.values()) {
            Await.until(Await.LIMIT.multipliedBy(4), server::toString, () -> isListening(server));
        }
    }

    private void startHeadgate() throws IOException {
        int port = FreePorts.next();
        Path log = directory.resolve("headgate-access.log");
        Run imported =
                headgate("import", "nginx", site("for-headgate.conf", port, log).toString());
        assertThat(imported.err()).startsWith("Verdict: complete");
        Path file = Files.writeString(directory.resolve("headgate.yaml"), imported.out());
        var node = new NodeProcess(directory, Map.of(), List.of("run", file.toString(), "--data", directory + "/data"));
        started.add(node);
        servers.put(Front.HEADGATE, new Server(port, log, node.now().pid()));
    }

    private void startNginx() throws IOException {
        int port = FreePorts.next();
        Path log = directory.resolve("nginx-access.log");
        site("for-nginx.conf", port, log);
        write("nginx.conf", """
                daemon off; user %s; pid nginx.pid; events {}
                http {
                    access_log off; client_body_temp_path body; proxy_temp_path proxy; fastcgi_temp_path fastcgi;
                    uwsgi_temp_path uwsgi; scgi_temp_path scgi;
                    include for-nginx.conf;
                }
                """.formatted(System.getProperty("user.name")));
        Process nginx = start("nginx", "-p", directory + "/", "-e", "stderr", "-c", directory + "/nginx.conf");
        servers.put(Front.NGINX, new Server(port, log, nginx.pid()));
    }

    @AfterAll
    void stop() throws Exception {
        for (AutoCloseable process : started) {
            process.close();
        }
    }

    @ParameterizedTest
    @EnumSource
    void djangoReadsAChunkedUpload(Front front) throws Exception {
        byte[] body = random(3_000_000);
        Path file = Files.write(directory.resolve("upload"), body);

        assertThat(curl(front, "/django/digest", "-H", "Transfer-Encoding: chunked", "--data-binary", "@" + file))
                .isEqualTo(digest(body));
    }

    @ParameterizedTest
    @EnumSource
    void aSlowUploadOccupiesNoWorker(Front front) throws Exception {
        byte[] body = random(2_000_000);
        try (Socket slow = send(front, "POST /django/digest HTTP/1.0\r\nContent-Length: " + body.length)) {
            slow.getOutputStream().write(body, 0, body.length - 1);

            assertThat(curl(front, "/django/role")).isEqualTo("none");

            slow.getOutputStream().write(body[body.length - 1]);
            assertThat(new String(slow.getInputStream().readAllBytes(), US_ASCII))
                    .endsWith(digest(body));
        }
    }

    @ParameterizedTest
    @EnumSource
    void aSlowDownloadOccupiesNoWorker(Front front) throws Exception {
        int bytes = 30_000_000;
        try (Socket slow = send(front, "GET /django/export?bytes=" + bytes + " HTTP/1.0")) {
            assertThat(slow.getInputStream().readNBytes(12)).asString(US_ASCII).endsWith(" 200");

            assertThat(curl(front, "/django/role")).isEqualTo("none");

            String rest = new String(slow.getInputStream().readAllBytes(), US_ASCII);
            assertThat(rest.length() - rest.indexOf("\r\n\r\n") - 4).isEqualTo(bytes);
        }
    }

    @ParameterizedTest
    @EnumSource
    void aHeaderWithAnUnderscoreDoesNotReachDjango(Front front) throws Exception {
        assertThat(curl(front, "/django/role", "-H", "X-Role: editor")).isEqualTo("editor");
        assertThat(curl(front, "/django/role", "-H", "X_Role: editor")).isEqualTo("none");
    }

    @ParameterizedTest
    @EnumSource
    void phpRunsTheNewReleaseOnceTheLinkHasMoved(Front front) throws Exception {
        for (String name : List.of(front + "-1", front + "-2")) {
            Path release = Files.createDirectory(directory.resolve(name));
            Files.writeString(release.resolve("index.php"), "<?php echo '" + name + " ', $_SERVER['DOCUMENT_ROOT'];");
            Path link = Files.createSymbolicLink(directory.resolve("next"), release);
            Files.move(link, directory.resolve("current"), StandardCopyOption.ATOMIC_MOVE);

            assertThat(curl(front, "/index.php")).isEqualTo(name + " " + release.toRealPath());
        }
    }

    @ParameterizedTest
    @EnumSource
    void phpPagesAreCachedExceptForUsers(Front front) throws Exception {
        Path blog = Files.createDirectories(directory.resolve("cached/blog"));
        Files.writeString(blog.resolve("index.php"), """
                <?php
                $counter = __DIR__ . '/runs-' . $_SERVER['SERVER_PORT'];
                file_put_contents($counter, 'x', FILE_APPEND);
                echo strlen(file_get_contents($counter)), ' ', $_SERVER['REQUEST_URI'], ' ';
                echo $_COOKIE['blog_logged_in'] ?? 'guest';
                """);
        List<String> pages = new ArrayList<>();
        for (String visit :
                List.of("a -", "a theme=dark", "a blog_logged_in=ada", "b blog_logged_in=ada", "b -", "a -")) {
            String[] parts = visit.split(" ", 2);
            pages.add(curl(front, "/blog/" + parts[0], "-H", "Cookie: " + parts[1], "-w", " %header{x-cache}"));
        }

        assertThat(pages)
                .containsExactly(
                        "1 /blog/a guest MISS",
                        "1 /blog/a guest HIT",
                        "2 /blog/a ada BYPASS",
                        "3 /blog/b ada BYPASS",
                        "4 /blog/b guest MISS",
                        "1 /blog/a guest HIT");
    }

    /** git sends a pack of more than 1 MiB in chunks. */
    @ParameterizedTest
    @EnumSource
    void gitPushesAndClones(Front front) throws Exception {
        String bare = directory + "/repositories/" + front + ".git";
        String work = directory + "/work-" + front;
        String url = server(front).url("/git/" + front + ".git");
        byte[] content = random(2_000_000);
        git("init", "--bare", "-b", "main", bare);
        git("-C", bare, "config", "http.receivepack", "true");
        git("init", "-b", "main", work);
        Files.write(Path.of(work, "data"), content);
        git("-C", work, "add", "data");
        git("-C", work, "-c", "user.name=Test", "-c", "user.email=test@example.com", "commit", "-m", "Add data");

        git("-C", work, "push", url, "main");
        git("clone", url, work + "-clone");

        assertThat(Path.of(work + "-clone", "data")).hasBinaryContent(content);
    }

    @ParameterizedTest
    @EnumSource
    void theLogIsRotatedWithSigusr1(Front front) throws Exception {
        Server server = server(front);
        curl(front, "/health");
        curl(front, "/django/role?before", "-A", "a \"quoted\" agent");
        Await.until("the line", () -> Files.readString(server.log()).contains("?before"));
        Path rotated = Files.move(server.log(), directory.resolve(front + ".log.1"));

        SandboxPrograms.run("sh", "-c", "kill -USR1 " + server.pid());

        Await.until("a line in the new file", () -> {
            curl(front, "/django/role?after");
            return Files.exists(server.log()) && Files.readString(server.log()).contains("?after");
        });
        assertThat(Files.readString(rotated).replaceAll("\\[\\d\\d/\\w{3}/\\d{4}(:\\d\\d){3} [+-]\\d{4}]", "[TIME]"))
                .contains("127.0.0.1 - - [TIME] \"GET /django/role?before HTTP/1.1\" 200 4 \"-\""
                        + " \"a \\x22quoted\\x22 agent\"\n")
                .doesNotContain("/health");
    }

    private Server server(Front front) {
        return Objects.requireNonNull(servers.get(front));
    }

    private String curl(Front front, String path, String... options) throws IOException {
        List<String> command = new ArrayList<>(List.of("curl", "-sS", "--noproxy", "*", "--max-time", "60"));
        command.addAll(List.of(options));
        command.add(server(front).url(path));
        return SandboxPrograms.run(command.toArray(String[]::new));
    }

    private static void git(String... arguments) throws IOException {
        List<String> command = new ArrayList<>(List.of("git", "-c", "http.proxy=", "-c", "commit.gpgsign=false"));
        command.addAll(List.of(arguments));
        SandboxPrograms.run(command.toArray(String[]::new));
    }

    /** Sends the head of a request on a connection with a small receive buffer. */
    private Socket send(Front front, String head) throws IOException {
        var socket = new Socket();
        socket.setReceiveBufferSize(64 << 10);
        socket.connect(new InetSocketAddress(
                InetAddress.getLoopbackAddress(), server(front).port()));
        socket.getOutputStream().write((head + "\r\nHost: shop\r\n\r\n").getBytes(US_ASCII));
        return socket;
    }

    private static boolean isListening(Server server) {
        try (var socket = new Socket(InetAddress.getLoopbackAddress(), server.port())) {
            return socket.isConnected();
        } catch (IOException _) {
            return false;
        }
    }

    private Path site(String name, int port, Path log) throws IOException {
        String text = Files.readString(RESOURCES.resolve("site.conf"));
        return write(name, text.replace("@PORT@", String.valueOf(port)).replace("@LOG@", log.toString()));
    }

    private Path write(String name, String text) throws IOException {
        return Files.writeString(directory.resolve(name), text.replace("@DIRECTORY@", directory.toString()));
    }

    private Process start(String... command) throws IOException {
        Process process = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve(command[0] + ".out").toFile())
                .start();
        started.add(() -> ProcessTree.kill(process));
        return process;
    }

    private static byte[] random(int length) {
        byte[] bytes = new byte[length];
        new Random(length).nextBytes(bytes);
        return bytes;
    }

    private static String digest(byte[] bytes) throws NoSuchAlgorithmException {
        return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(bytes));
    }
}
