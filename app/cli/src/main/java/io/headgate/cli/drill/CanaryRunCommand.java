package io.headgate.cli.drill;

import io.headgate.cli.CommandError;
import io.headgate.cli.DurationConverter;
import io.headgate.configuration.read.AddressReader;
import io.headgate.configuration.yaml.DurationBounds;
import io.headgate.pki.TrustedCas;
import io.headgate.probe.Canary;
import io.headgate.probe.CanaryLog;
import io.headgate.probe.CanarySpec;
import io.headgate.probe.FailoverFacts;
import io.headgate.probe.FailoverMeasurement;
import io.headgate.probe.HttpStep;
import io.headgate.probe.NameResolution;
import io.headgate.probe.ValueExtractor;
import io.headgate.probe.VantagePoint;
import io.headgate.process.Signals;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code headgate canary run}: runs synthetic checks against a service and records the results. */
@Command(
        name = "run",
        description = {
            "Write to and read from a service once a second, and log the results.",
            "Each probe PUTs a new id to URL/ID and GETs it back. One client queries DNS for every probe, and"
                    + " another caches the address for its TTL. On exit, the canary reports which acknowledged"
                    + " writes were lost."
        },
        mixinStandardHelpOptions = true)
final class CanaryRunCommand implements Callable<Integer> {
    private static final DurationBounds EVERY = new DurationBounds(Duration.ofMillis(100), Duration.ofMinutes(1));
    private static final DurationBounds FOR = new DurationBounds(Duration.ofSeconds(1), Duration.ofDays(3_660));
    private static final Pattern SERVER =
            Pattern.compile("(?<address>[0-9.]+|\\[[0-9a-fA-F:.]+])(:(?<port>[0-9]{1,5}))?");
    private static final int DNS_PORT = 53;
    private static final int LOOK_MILLIS = 200;

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Parameters(
            index = "0",
            paramLabel = "URL",
            description =
                    "The base URL at which the service stores test writes, such as https://shop.example.com/canary.")
    private String url = "";

    @Option(
            names = "--log",
            paramLabel = "FILE",
            required = true,
            description = "The log file, in JSON Lines format. An existing log is appended to.")
    private Path log = Path.of("");

    @Option(
            names = "--name",
            paramLabel = "NAME",
            description = "The service's name in the log (default: the URL's host).")
    private @Nullable String name;

    @Option(
            names = "--every",
            paramLabel = "DURATION",
            converter = DurationConverter.class,
            description = "Interval between the probes of each client, 100ms..1m (default: 1s).")
    private Duration every = Duration.ofSeconds(1);

    @Option(
            names = "--for",
            paramLabel = "DURATION",
            converter = DurationConverter.class,
            description = "Stop after this time (default: run until Ctrl-C).")
    private @Nullable Duration time;

    @Option(
            names = "--method",
            paramLabel = "METHOD",
            description = "The HTTP method for writes, PUT or POST (default: PUT).")
    private String method = "PUT";

    @Option(
            names = {"-H", "--header"},
            paramLabel = "NAME=VALUE",
            description = "A header to send with every request, also as 'NAME: VALUE'. Repeatable.")
    private List<String> headers = new ArrayList<>();

    @Option(
            names = "--site-header",
            paramLabel = "NAME",
            description = "The response header that names the serving site (default: identify sites by address).")
    private @Nullable String siteHeader;

    @Option(
            names = "--name-server",
            paramLabel = "ADDRESS",
            description =
                    "A name server to query, as ADDRESS or ADDRESS:PORT (default: the system resolver). Repeatable.")
    private List<String> nameServers = List.of();

    @Option(
            names = "--cacert",
            paramLabel = "FILE",
            description = "The CA that signed the service's certificate (default: the system's CAs).")
    private Path authority = TrustedCas.SYSTEM;

    @Option(
            names = "--keepers",
            paramLabel = "N",
            description = "Number of clients that cache DNS responses, 1..100 (default: 1).")
    private int keepers = 1;

    private final CountDownLatch stopped = new CountDownLatch(1);

    @Override
    public Integer call() throws InterruptedException {
        DurationConverter.check(spec, "--every", every, EVERY);
        if (time != null) {
            DurationConverter.check(spec, "--for", time, FOR);
        }
        CanarySpec probing;
        VantagePoint vantage;
        try {
            probing = probing();
            vantage = new VantagePoint(names(), authority);
        } catch (IllegalArgumentException e) {
            throw new ParameterException(spec.commandLine(), String.valueOf(e.getMessage()), e);
        }
        Signals.on("INT", stopped::countDown);
        Signals.on("TERM", stopped::countDown);
        PrintWriter out = spec.commandLine().getOut();
        try (Canary canary = Canary.start(probing, vantage, log)) {
            out.println("writing to " + log + (time == null ? "; press Ctrl-C to stop" : ""));
            out.flush();
            await(canary);
            canary.stop();
            out.println("checking for lost writes");
            out.flush();
            int _ = canary.audit();
            IOException failure = canary.failure();
            if (failure != null) {
                return CommandError.say(spec, failure);
            }
            out.print(CanaryText.of(FailoverMeasurement.of(CanaryLog.read(log), FailoverFacts.NONE)));
            out.flush();
            return CommandLine.ExitCode.OK;
        } catch (IOException e) {
            return CommandError.say(spec, e);
        }
    }

    /** Waits until the command is stopped, its run time elapses, or the log can no longer be written. */
    private void await(Canary canary) throws InterruptedException {
        long beganNanos = System.nanoTime();
        while (canary.failure() == null
                && (time == null || System.nanoTime() - beganNanos < time.toNanos())
                && !stopped.await(LOOK_MILLIS, TimeUnit.MILLISECONDS)) {
            // Still wanted.
        }
    }

    private CanarySpec probing() {
        CanarySpec usual = CanarySpec.of("service", url);
        HttpStep write = HttpStep.of("write", method, usual.write().url())
                .sending(usual.write().body())
                .within(usual.write().timeout());
        HttpStep read = usual.read();
        for (String header : headers) {
            String[] parts = header.split(": *|=", 2);
            if (parts.length < 2) {
                throw new IllegalArgumentException("--header: " + header + " (expected: NAME=VALUE or NAME: VALUE)");
            }
            write = write.with(parts[0], parts[1]);
            read = read.with(parts[0], parts[1]);
        }
        String host = url.replaceFirst("^https?://", "").replaceFirst("[:/?].*", "");
        return new CanarySpec(
                name == null ? host : name,
                write,
                read,
                siteHeader == null ? null : new ValueExtractor.Field(siteHeader),
                every,
                keepers);
    }

    private NameResolution names() {
        List<InetSocketAddress> servers = new ArrayList<>();
        for (String text : nameServers) {
            Matcher parts = SERVER.matcher(text);
            InetAddress address = parts.matches() ? AddressReader.unbracketed(parts.group("address")) : null;
            int port =
                    address == null || parts.group("port") == null ? DNS_PORT : Integer.parseInt(parts.group("port"));
            if (address == null || port < 1 || port > 65_535) {
                throw new IllegalArgumentException(
                        "--name-server: " + text + " (expected: an address such as 192.0.2.53 or 192.0.2.53:5353)");
            }
            servers.add(new InetSocketAddress(address, port));
        }
        return servers.isEmpty() ? new NameResolution.OfMachine() : new NameResolution.NameServers(servers);
    }
}
