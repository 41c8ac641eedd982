package io.headgate.server.traffic;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.server.testing.NodeProcess;
import io.headgate.testkit.Await;
import io.headgate.testkit.Counterparts;
import io.headgate.testkit.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Checks the access logs of a node in its own process with logrotate, fail2ban, GoAccess and nginx. */
@Tag("system-node")
class AccessLogToolsTest {
    private static final String ZONE = "Asia/Kolkata";

    @TempDir
    Path folder;

    private final int port = FreePorts.next();

    private NodeProcess start(String yaml) throws Exception {
        Path file = Files.writeString(
                folder.resolve("front.yaml"),
                "listeners: { web: { bind: '127.0.0.1:%d', http2: true, trusted-proxies: [127.0.0.1/32] } }\n"
                                .formatted(port)
                        + yaml);
        String data = folder.resolve("data").toString();
        return new NodeProcess(
                folder, Map.of("TZ", ZONE), List.of("run", file.toString(), "--workers", "1", "--data", data));
    }

    private static Socket send(int port, String request) throws IOException {
        var socket = new Socket(InetAddress.getLoopbackAddress(), port);
        socket.setSoTimeout(20_000);
        socket.getOutputStream().write(request.getBytes(ISO_8859_1));
        return socket;
    }

    private static void exchange(int port, String request) throws IOException {
        try (Socket socket = send(port, request)) {
            socket.getInputStream().readAllBytes();
        }
    }

    private static String get(String target, String headers) {
        return "GET " + target + " HTTP/1.1\r\nHost: a\r\nConnection: close\r\n" + headers + "\r\n";
    }

    private ProcessBuilder command(String... words) {
        var builder = new ProcessBuilder(words).directory(folder.toFile()).redirectErrorStream(true);
        builder.environment().put("PATH", folder + ":" + System.getenv("PATH"));
        builder.environment().put("TZ", ZONE);
        return builder;
    }

    private String run(String... words) throws Exception {
        Process process = command(words).start();
        process.getOutputStream().close();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        assertThat(process.waitFor()).as(output).isZero();
        return output;
    }

    private List<String> awaitLines(String name, int count) throws Exception {
        Path file = folder.resolve(name);
        Await.until(
                count + " lines in " + name,
                () -> Files.exists(file) && Files.readAllLines(file).size() >= count);
        return Files.readAllLines(file);
    }

    @Test
    void logrotateFail2banAndGoAccessWorkAsWithNginx() throws Exception {
        Counterparts.require("logrotate", "fail2ban-regex", "goaccess");
        try (NodeProcess node = start("""
                access-log: { path: logs/access.log, format: combined }
                hosts: { "*": { routes: [{ match: { path: /shop }, respond: { body: ok } }] } }
                """)) {
            node.await("ready: ");
            exchange(port, get("/shop", "User-Agent: Firefox/140.0\r\n"));
            exchange(port, get("/wp-login.php", "X-Forwarded-For: 192.0.2.7\r\n"));
            exchange(port, get("/shop", "User-Agent: \" 400 \"\r\n"));
            exchange(port, "\u0016\u0003\u0001\r\n\r\n");
            awaitLines("logs/access.log", 4);

            rotate(node);
            // The signal is handled asynchronously, so some lines may still reach the moved file.
            Await.until("a line in the new file", () -> {
                exchange(port, get("/shop/later", ""));
                return Files.size(folder.resolve("logs/access.log")) > 0;
            });
            assertThat(node.said()).doesNotContain("revision 2");

            Files.writeString(folder.resolve("front.yaml"), "misspelt: 1\n", StandardOpenOption.APPEND);
            Files.delete(folder.resolve("logs/access.log"));
            run("sh", "-c", "kill -HUP " + node.now().pid());
            Await.until("the file after SIGHUP", () -> Files.exists(folder.resolve("logs/access.log")));
        }

        Files.write(
                folder.resolve("four.log"), awaitLines("logs/access.log.1", 4).subList(0, 4));
        assertThat(run("fail2ban-regex", "--out", "ip", "four.log", "nginx-botsearch"))
                .isEqualTo("192.0.2.7\n");
        assertThat(run("fail2ban-regex", "--out", "ip", "four.log", "nginx-bad-request"))
                .isEqualTo("127.0.0.1\n");
        run("goaccess", "four.log", "--no-global-config", "--log-format=COMBINED", "-o", "report.json");
        JsonNode general =
                new JsonMapper().readTree(folder.resolve("report.json")).path("general");
        assertThat(general.path("valid_requests").intValue()).isEqualTo(4);
        assertThat(general.path("failed_requests").intValue()).isZero();
    }

    /** Runs the packaged logrotate file on this test's directory, with a script in place of systemd. */
    private void rotate(NodeProcess node) throws Exception {
        Path systemctl = Files.writeString(
                folder.resolve("systemctl"), """
                #!/bin/sh
                [ "$*" != 'kill --kill-who=main --signal=USR1 headgate.service' ] || kill -USR1 %d
                """.formatted(node.now().pid()));
        Files.setPosixFilePermissions(systemctl, PosixFilePermissions.fromString("rwx------"));
        Path configuration = Files.writeString(
                folder.resolve("logrotate.conf"),
                Files.readString(Path.of("../release/debian/logrotate"))
                        .replace("/var/log/headgate", folder.resolve("logs").toString())
                        .replace(
                                "headgate headgate",
                                run("id", "-un").strip() + " "
                                        + run("id", "-gn").strip()));
        Files.setPosixFilePermissions(configuration, PosixFilePermissions.fromString("rw-------"));
        run("logrotate", "--force", "--state", "state", "logrotate.conf");
    }

    @Test
    @Tag("exhaustive")
    void aDrainingProcessFollowsARotationAfterAHandover() throws Exception {
        try (var backend = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                NodeProcess node = start("""
                        access-log: { path: access.log, format: common }
                        hosts: { "*": { routes: [{ pool: a }] } }
                        pools: { a: { endpoints: ["127.0.0.1:%d"] } }
                        """.formatted(backend.getLocalPort()))) {
            node.await("ready: ");
            try (Socket client = send(port, get("/slow", ""));
                    Socket upstream = backend.accept()) {
                assertThat(node.handOver().exitCode()).as(node.said()).isZero();
                Files.move(folder.resolve("access.log"), folder.resolve("access.log.1"));
                upstream.getOutputStream().write("HTTP/1.1 204 No Content\r\n\r\n".getBytes(ISO_8859_1));
                client.getInputStream().readAllBytes();
            }
            assertThat(awaitLines("access.log", 1).getFirst()).endsWith("\"GET /slow HTTP/1.1\" 204 0");
        }
    }

    @Test
    @Tag("exhaustive")
    void linesAreThoseOfNginx() throws Exception {
        Counterparts.require("nginx", "curl");
        int nginxPort = FreePorts.next();
        try (var silent = new ServerSocket(0, 2, InetAddress.getLoopbackAddress());
                NodeProcess node = start("""
                        access-log:
                          - { path: headgate.log, format: combined }
                          - path: headgate.json
                            format:
                              template: '${time-iso} "${header.user-agent}" "${query}" ${method} ${status}'
                              escape: json
                            if: { template: "${header.user-agent}" }
                        hosts:
                          "*":
                            routes:
                              - { match: { path: /slow }, pool: a }
                              - { match: { path: /drop }, drop: true }
                              - { respond: { body: ok } }
                        pools: { a: { endpoints: ["127.0.0.1:%d"] } }
                        """.formatted(silent.getLocalPort()))) {
            Files.writeString(folder.resolve("nginx.conf"), """
                    daemon off; master_process off; pid nginx.pid; user root; events {}
                    http {
                      client_body_temp_path t; proxy_temp_path t; fastcgi_temp_path t; uwsgi_temp_path t;
                      scgi_temp_path t;
                      set_real_ip_from 127.0.0.1; real_ip_header X-Forwarded-For;
                      log_format own escape=json '$time_iso8601 "$http_user_agent" "$args" $request_method $status';
                      access_log nginx.log combined;
                      access_log nginx.json own if=$http_user_agent;
                      server {
                        listen 127.0.0.1:%d; http2 on;
                        location /slow { proxy_pass http://127.0.0.1:%d; }
                        location /drop { return 444; }
                        location / { return 200 ok; }
                      }
                    }
                    """.formatted(nginxPort, silent.getLocalPort()));
            Process nginx = command("nginx", "-p", folder.toString(), "-c", "nginx.conf", "-e", "stderr")
                    .redirectOutput(folder.resolve("nginx.out").toFile())
                    .start();
            try {
                node.await("ready: ");
                Await.until("nginx", () -> !nginx.isAlive() || Files.exists(folder.resolve("nginx.pid")));
                assertThat(nginx.isAlive())
                        .as(Files.readString(folder.resolve("nginx.out")))
                        .isTrue();
                int count = sendMixedRequests(port, silent);
                sendMixedRequests(nginxPort, silent);
                assertThat(comparable(awaitLines("headgate.log", count)))
                        .containsExactlyInAnyOrderElementsOf(comparable(awaitLines("nginx.log", count)))
                        .allMatch(line -> line.contains(" +0530] "));
                assertThat(comparable(awaitLines("headgate.json", 3)))
                        .isEqualTo(comparable(awaitLines("nginx.json", 3)));
            } finally {
                nginx.destroyForcibly().waitFor();
            }
        }
    }

    /** Removes the times of day, and the sizes of the servers' own error pages. */
    private static List<String> comparable(List<String> lines) {
        return lines.stream()
                .map(line -> line.replaceFirst("\\d\\d/\\w{3}/\\d{4}(:\\d\\d){3}|^[\\d-]{10}T[\\d:]{8}", "TIME")
                        .replaceFirst("\" 400 [1-9]\\d* ", "\" 400 SIZE "))
                .toList();
    }

    private int sendMixedRequests(int to, ServerSocket silent) throws Exception {
        List<String> requests = List.of(
                get("/a%20b//c/../d?x=\"1\"&y", "User-Agent: \"x\"\t\\ \u00c3\u00a9\r\nReferer: http://b/?c\r\n"),
                get("/", "User-Agent:\r\nReferer:\r\nX-Forwarded-For: 2001:db8::7\r\n"),
                get("/" + "a".repeat(5_000), "User-Agent: one\r\nUser-Agent: two\r\n"),
                get("http://a/absolute?b", ""),
                get("/drop", ""),
                "\r\nHEAD / HTTP/1.0\r\n\r\n",
                "POST / HTTP/1.0\r\nContent-Length: 2\r\n\r\nab",
                "GET / HTTP/1.1\r\n\r\n",
                "GET / HTTP/1.1\r\nHost : a\r\n\r\n",
                "\u0016\u0003\u0001\u0002\u0000\u00fc \"\r\n\r\n");
        for (String request : requests) {
            exchange(to, request);
        }
        run("curl", "-s", "--http2-prior-knowledge", "--noproxy", "*", "http://127.0.0.1:" + to + "/h2?a");
        Socket client = send(to, get("/slow", ""));
        try (client;
                Socket upstream = silent.accept()) {
            client.setSoLinger(true, 0);
            client.close();
            upstream.getInputStream().readAllBytes();
        }
        return requests.size() + 2;
    }
}
