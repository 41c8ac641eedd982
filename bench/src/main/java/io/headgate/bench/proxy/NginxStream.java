package io.headgate.bench.proxy;

import io.headgate.bench.process.ExternalCommand;
import io.headgate.bench.process.LoopbackAddresses;
import io.headgate.bench.process.ServerLaunch;
import java.io.IOException;
import java.nio.file.Path;
import java.util.regex.Pattern;

/**
 * Starts nginx as a TCP and UDP proxy under test, with one worker.
 *
 * @param terminatesTls selects Debian's build for the rows with TLS, which the stream module of conda-forge's lacks
 */
record NginxStream(boolean terminatesTls) implements ProxySubject {
    private static final Pattern PREFIX = Pattern.compile("--prefix=(\\S+)");
    private static final Pattern MODULES_PATH = Pattern.compile("--modules-path=(\\S+)");

    @Override
    public String name() {
        return terminatesTls ? "nginx-debian" : "nginx";
    }

    @Override
    public String version() throws IOException, InterruptedException {
        return ExternalCommand.output(name(), "-v").strip();
    }

    @Override
    public int warmUpSeconds() {
        return 3;
    }

    @Override
    public boolean isPeer() {
        return true;
    }

    @Override
    public boolean readsRequests() {
        return false;
    }

    @Override
    public boolean serves(ProxyScenario row) {
        return terminatesTls == (row.transport() == ProxyScenario.Transport.TLS);
    }

    @Override
    public ServerLaunch configure(ProxyEnvironment site) throws IOException, InterruptedException {
        String tls = !terminatesTls
                ? ""
                : """
                server {
                  listen 127.0.0.1:%d ssl backlog=4096;
                  ssl_protocols TLSv1.3;
                  ssl_certificate %s;
                  ssl_certificate_key %s;
                  proxy_pass back;
                }
                """.formatted(
                                site.tlsPort(),
                                site.certificate().chain(),
                                site.certificate().key());
        String modules = terminatesTls ? "" : loadStreamModule();
        return NginxHttp.foreground(name(), site.folder(), 2 * site.connections() + 1024, modules, """
                stream {
                  proxy_timeout 10m;
                  upstream back { %2$s }
                  server {
                    listen 127.0.0.1:%1$d backlog=4096;
                    proxy_pass back;
                  }
                  server {
                    listen 127.0.0.1:%1$d udp;
                    proxy_pass back;
                  }
                  %3$s
                }
                """.formatted(
                        site.httpPort(),
                        LoopbackAddresses.list(site.connections(), site.backendPort(), "server %s;", " "),
                        tls));
    }

    /** Returns the directive that loads the stream module; empty if this nginx has it built in. */
    private static String loadStreamModule() throws IOException, InterruptedException {
        String build = ExternalCommand.output("nginx", "-V");
        if (!build.contains("--with-stream=dynamic")) {
            return "";
        }
        Path modules =
                Path.of(option(PREFIX, build, "/usr/local/nginx")).resolve(option(MODULES_PATH, build, "modules"));
        return "load_module " + modules.resolve("ngx_stream_module.so") + ";";
    }

    private static String option(Pattern option, String build, String otherwise) {
        return option.matcher(build)
                .results()
                .map(match -> match.group(1))
                .findFirst()
                .orElse(otherwise);
    }
}
