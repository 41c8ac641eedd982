package io.headgate.cli.dns;

import io.headgate.base.AddressText;
import io.headgate.base.ErrorText;
import io.headgate.cli.ProgressReporter;
import io.headgate.dns.migration.ComparisonResult;
import io.headgate.dns.migration.IncomingTransfer;
import io.headgate.dns.migration.TransferredZone;
import io.headgate.dns.migration.TsigKeyFile;
import io.headgate.dns.migration.ZoneComparison;
import io.headgate.dns.server.DnsClient;
import io.headgate.dns.server.DnsQueryPipeline;
import io.headgate.dns.server.TransferClient;
import io.headgate.dns.transfer.TsigKey;
import io.headgate.dns.wire.DnsName;
import io.headgate.dns.zone.Zone;
import io.headgate.dns.zone.ZoneSet;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

/** The zone and the name server that {@code dns import} and {@code dns compare} read from. A picocli mixin. */
final class OldServerOptions {
    /** A host and an optional port, or else an IPv6 address without brackets. */
    private static final Pattern SERVER =
            Pattern.compile("(\\[[^]]+]|[^:\\[\\]]+)(?::(\\d{1,5}))?|[^:\\[]*:[^:]*:[^]]*");

    private static final int MAX_RATE = 1_000_000;
    private static final int MAX_KEY_FILE_BYTES = 64 * 1_024;

    /** A server may read a large zone from its database before it sends the first message. */
    private static final DnsClient TRANSFERS = new DnsClient(Duration.ofSeconds(60), 1, null);

    private static final DnsClient QUERIES = new DnsClient(Duration.ofSeconds(10), 1, null);

    @Parameters(index = "0", paramLabel = "ZONE", description = "Name of the zone, such as example.com.")
    private String zone = "";

    @Option(
            names = "--from",
            required = true,
            paramLabel = "SERVER",
            description = "Name server that has the zone now, as HOST or HOST:PORT.")
    private String server = "";

    @Option(
            names = "--key-file",
            paramLabel = "FILE",
            description = "TSIG key for the transfer: a key statement of BIND, or ALGORITHM:NAME:SECRET.")
    private @Nullable Path keyFile;

    @Option(
            names = "--rate",
            paramLabel = "N",
            description = "Maximum number of queries per second during the comparison (default: 1000).")
    private int queriesPerSecond = 1_000;

    /** The validated options. */
    record Source(
            DnsName apex, String host, int port, @Nullable TsigKey key, int queriesPerSecond) {
        /** Returns the server as the user named it, for messages. */
        String server() {
            return port == 53 ? host : AddressText.withPort(host, port);
        }

        private InetSocketAddress resolve() throws IOException {
            return new InetSocketAddress(InetAddress.getByName(host), port);
        }

        TransferredZone transfer(ProgressReporter progress) throws IOException {
            var transfer = new IncomingTransfer(apex, key, IncomingTransfer.Limits.DEFAULT);
            progress.isAt(() -> "received " + transfer.recordCount() + " records from " + server());
            try {
                return TransferClient.fetch(TRANSFERS, resolve(), transfer);
            } catch (IOException e) {
                throw new IOException(
                        "cannot transfer " + apex.withoutDot() + " from " + server() + ": " + ErrorText.of(e), e);
            }
        }

        ComparisonResult compare(
                Zone zone, ZoneSet zones, @Nullable TransferredZone transferred, ProgressReporter progress)
                throws IOException {
            progress.isAt(() -> "preparing the comparison");
            try (var pipeline = new DnsQueryPipeline(QUERIES, resolve(), queriesPerSecond, Duration.ofSeconds(1))) {
                var comparison = new ZoneComparison(zone, zones, transferred, pipeline::ask);
                progress.isAt(comparison::progress);
                return comparison.run();
            } catch (IOException e) {
                throw new IOException(
                        "cannot compare " + apex.withoutDot() + " with " + server() + ": " + ErrorText.of(e), e);
            }
        }
    }

    /** @throws ParameterException if an option is invalid */
    Source read(CommandSpec spec) {
        Matcher parts = SERVER.matcher(server);
        int port = !parts.matches() ? 0 : parts.group(2) == null ? 53 : Integer.parseInt(parts.group(2));
        if (port < 1 || port > 0xFFFF) {
            throw new ParameterException(spec.commandLine(), "--from: " + server + " (expected: HOST or HOST:PORT)");
        }
        if (queriesPerSecond < 1 || queriesPerSecond > MAX_RATE) {
            throw new ParameterException(
                    spec.commandLine(), "--rate: " + queriesPerSecond + " (expected: 1.." + MAX_RATE + ")");
        }
        return new Source(
                apex(spec), parts.group(1) == null ? server : parts.group(1), port, key(spec), queriesPerSecond);
    }

    private DnsName apex(CommandSpec spec) {
        try {
            return DnsName.parse(zone);
        } catch (IllegalArgumentException e) {
            throw new ParameterException(spec.commandLine(), "ZONE: " + ErrorText.of(e));
        }
    }

    private @Nullable TsigKey key(CommandSpec spec) {
        if (keyFile == null) {
            return null;
        }
        try (InputStream in = Files.newInputStream(keyFile)) {
            return TsigKeyFile.parse(new String(in.readNBytes(MAX_KEY_FILE_BYTES), StandardCharsets.UTF_8));
        } catch (IOException | IllegalArgumentException e) {
            // The value may be the key itself, given in place of its file.
            String shown = Files.exists(keyFile) || !keyFile.toString().contains(":") ? " " + keyFile : "";
            throw new ParameterException(spec.commandLine(), "--key-file" + shown + ": " + ErrorText.of(keyFile, e));
        }
    }
}
