package io.headgate.bench.overload;

import io.headgate.bench.harness.Prerequisites;
import io.headgate.bench.process.ExternalCommand;
import io.headgate.bench.process.ServerLaunch;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * HAProxy, which has no name server, tracing, mirror, disk cache or buffering beyond one buffer. It serves no files, so
 * the backend sends their bodies. It has no default timeouts, and gets those of nginx.
 */
record OverloadHaproxy() implements OverloadSubject {
    @Override
    public String name() {
        return "haproxy";
    }

    private String program() throws IOException, InterruptedException {
        return Prerequisites.locate(name()).toString();
    }

    @Override
    public String version() throws IOException, InterruptedException {
        return ExternalCommand.output(program(), "-v").lines().findFirst().orElse("");
    }

    @Override
    public boolean hasHttp3() throws IOException, InterruptedException {
        return ExternalCommand.output(program(), "-vv").contains(" +QUIC ");
    }

    @Override
    public ServerLaunch configure(OverloadSite site) throws IOException, InterruptedException {
        Path certificate = site.certificate().both();
        boolean hasHttp3 = hasHttp3();
        Path file = Files.writeString(site.directory().resolve("haproxy.cfg"), """
                global
                  nbthread 2
                  maxconn %1$d
                  no strict-limits
                  log stdout format raw local0
                  %2$s
                defaults
                  mode http
                  timeout connect 60s
                  timeout client 60s
                  timeout server 60s
                cache objects
                  total-max-size 16
                  max-object-size 2097152
                frontend web
                  bind 127.0.0.1:%3$d
                  bind 127.0.0.1:%4$d ssl crt %5$s alpn h2,http/1.1
                  %6$s
                  log global
                  option httplog
                  stick-table type ip size 100k expire 1m store http_req_rate(1s)
                  http-request track-sc0 src
                  http-request deny deny_status 429 if { sc_http_req_rate(0) gt 1000000 }
                  %7$s
                  default_backend app
                backend app
                  option httpchk GET /health
                  http-request wait-for-body time 60s if { path_beg /buffered/ }
                  http-request cache-use objects if { path_beg /cached/ }
                  http-response cache-store objects if { res.hdr(cache-control) -m found }
                  filter cache objects
                  filter compression
                  compression algo gzip
                  compression type text/plain
                  %8$s
                listen layer4
                  mode tcp
                  bind 127.0.0.1:%9$d
                  %8$s
                """.formatted(
                site.clients() + 1024,
                hasHttp3 ? "limited-quic" : "",
                site.httpPort(),
                site.tlsPort(),
                certificate,
                hasHttp3 ? "bind quic4@127.0.0.1:" + site.tlsPort() + " ssl crt " + certificate + " alpn h3" : "",
                IntStream.range(0, RequestPlan.STATIC_FILES)
                        .mapToObj(OverloadHaproxy::staticFileRule)
                        .collect(Collectors.joining("\n  ")),
                site.endpoints(port -> "server s" + port + " 127.0.0.1:" + port + " check", "\n  "),
                site.tcpPort()));
        return ServerLaunch.of(program(), "-W", "-db", "-f", file.toString());
    }

    private static String staticFileRule(int number) {
        return "http-request set-pathq /download?%s if { path /static/%d }"
                .formatted(SeededBody.numbered(number).query(), number);
    }

    @Override
    public void reload(OverloadSite site, long pid) throws IOException, InterruptedException {
        ExternalCommand.output("sh", "-c", "kill -USR2 " + pid);
    }
}
