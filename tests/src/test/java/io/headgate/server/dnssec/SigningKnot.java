package io.headgate.server.dnssec;

import io.headgate.dns.dnssec.DnsKey;
import io.headgate.dns.server.DnsClient;
import io.headgate.dns.wire.DnsName;
import io.headgate.dns.wire.DnsRecordType;
import io.headgate.dns.wire.DnssecTypes;
import io.headgate.dns.wire.MessageRecord;
import io.headgate.dns.wire.OctetString;
import io.headgate.dns.wire.OutgoingQuery;
import io.headgate.testkit.Await;
import io.headgate.testkit.Counterparts;
import io.headgate.testkit.FreePorts;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Knot on loopback, signing one zone with its own KSK and ZSK. All TTLs are two seconds. Confined to one thread. */
final class SigningKnot implements AutoCloseable {
    private static final String DELEGATION = "example NS ns.example\nns.example A 192.0.2.53\n";

    final InetSocketAddress address = FreePorts.nextAddress();
    private final String apex;
    private final Path directory;
    private final Process process;
    private int version;

    private SigningKnot(String apex, String records, Path parent) throws IOException {
        Counterparts.require("knotd");
        this.apex = apex;
        directory = Files.createTempDirectory(parent, "knot").toAbsolutePath();
        write(records);
        Files.writeString(directory.resolve("conf"), """
                server:
                  rundir: "%1$s"
                  listen: 127.0.0.1@%2$d
                  udp-workers: 1
                  tcp-workers: 1
                  background-workers: 1
                log:
                  - target: stderr
                    any: info
                database:
                  storage: "%1$s"
                policy:
                  - id: short
                    dnskey-ttl: 2
                    cds-cdnskey-publish: none
                zone:
                  - domain: %3$s
                    file: "%1$s/zone"
                    dnssec-signing: on
                    dnssec-policy: short
                    zonefile-sync: -1
                    zonefile-load: difference-no-serial
                    journal-content: all
                """.formatted(directory, address.getPort(), apex));
        process = new ProcessBuilder("knotd", "-c", directory + "/conf")
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("log").toFile())
                .start();
    }

    /** Starts the parent of {@link DnssecNode#ZONE}, without a DS record. */
    static SigningKnot parent(Path directory) throws Exception {
        return start("test.", DELEGATION, directory);
    }

    /** Starts another provider of {@link DnssecNode#ZONE}. */
    static SigningKnot provider(Path directory) throws Exception {
        return start("example.test.", "www A 192.0.2.80\n", directory);
    }

    private static SigningKnot start(String apex, String records, Path directory) throws Exception {
        var knot = new SigningKnot(apex, records, directory);
        try {
            knot.awaitVersion();
            return knot;
        } catch (Exception | AssertionError e) {
            knot.close();
            throw e;
        }
    }

    private void write(String records) throws IOException {
        Files.writeString(directory.resolve("zone"), """
                $ORIGIN %s
                $TTL 2
                @ SOA ns admin 1 1h 1h 1d 2
                @ NS ns
                ns A 192.0.2.53
                version-%d A 192.0.2.1
                """.formatted(apex, ++version) + records);
    }

    private void awaitVersion() throws Exception {
        Await.until("Knot loads its zone; see " + directory.resolve("log"), () -> {
            try {
                return !records("version-" + version + "." + apex, DnsRecordType.A.code())
                        .isEmpty();
            } catch (IOException _) {
                return false;
            }
        });
    }

    /** Replaces the DS records of the delegation, as a registrar would, and waits until they are served. */
    void setDs(String... data) throws Exception {
        write(DELEGATION + Stream.of(data).map(ds -> "example DS " + ds + "\n").collect(Collectors.joining()));
        // A reload compares the file's modification time, in whole seconds.
        Path file = directory.resolve("zone");
        Files.setLastModifiedTime(file, FileTime.fromMillis(System.currentTimeMillis() + 2_000L * version));
        new ProcessBuilder("kill", "-HUP", String.valueOf(process.pid()))
                .start()
                .waitFor();
        awaitVersion();
    }

    private List<MessageRecord> records(String name, int type) throws IOException {
        return DnsClient.DEFAULT
                .query(address, OutgoingQuery.of(DnsName.parse(name), type))
                .answers();
    }

    List<DnsKey> keys() throws IOException {
        return records(apex, DnssecTypes.DNSKEY).stream()
                .map(record -> record.data().toByteArray())
                .map(data -> new DnsKey(
                        ((data[0] & 0xFF) << 8) | (data[1] & 0xFF),
                        data[3],
                        OctetString.of(Arrays.copyOfRange(data, 4, data.length))))
                .toList();
    }

    /** Returns the data of the DS record for its KSK. */
    String ds() throws IOException {
        return keys().stream()
                .filter(key -> key.flags() == DnsKey.SECURE_ENTRY_POINT)
                .findFirst()
                .orElseThrow()
                .ds(DnsName.parse(apex))
                .toString();
    }

    /** Returns the PEM files of its private keys. */
    List<Path> privateKeyFiles() throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            return files.filter(file -> file.toString().endsWith(".pem")).toList();
        }
    }

    @Override
    public void close() {
        stop();
    }

    void stop() {
        process.destroyForcibly().onExit().join();
    }
}
