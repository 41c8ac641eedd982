package io.headgate.certificates.node;

import static io.headgate.telemetry.EventLog.fields;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;
import static java.util.Map.entry;

import io.headgate.base.ErrorText;
import io.headgate.base.PrivateFiles;
import io.headgate.telemetry.EventLog;
import io.headgate.telemetry.NodeEvent;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;

/**
 * The copy of the local CA's root in the data directory of a standalone node, where operators and rehearsals read it.
 * It also reveals that the root has changed, which every client must be told. Used by one thread at a time.
 */
final class LocalRootFile {
    private final Path file;
    private final EventLog events;

    /** The argument of the last {@link #update}. */
    private String current = "";

    LocalRootFile(Path data, EventLog events) {
        file = data.resolve("local-ca.pem").toAbsolutePath();
        this.events = events;
    }

    /** Reports that the storage has no local CA, if this node has had one. */
    void reportLostKey() {
        if (Files.exists(file)) {
            events.publish(
                    NodeEvent.Kind.PROBLEM,
                    "the key of the local CA whose root is in " + file + " is lost. Restore the directory"
                            + " certificates from a backup, or the next order creates a root that no client trusts.");
        }
    }

    /** Writes the root, unless it is empty or unchanged. */
    void update(String rootPem) {
        if (rootPem.isEmpty() || rootPem.equals(current)) {
            return;
        }
        current = rootPem;
        try {
            write(rootPem.getBytes(US_ASCII));
            events.publish(
                    NodeEvent.Kind.CERTIFICATE,
                    "the root certificate of the local CA is in " + file + "; clients must trust it",
                    fields(entry("file", file.toString())));
        } catch (IOException e) {
            events.publish(
                    NodeEvent.Kind.PROBLEM,
                    "cannot write the root certificate of the local CA to " + file + ": " + ErrorText.of(file, e)
                            + ". Run headgate certs root to print it.");
        }
    }

    private void write(byte[] root) throws IOException {
        if (Files.exists(file)) {
            if (Arrays.equals(Files.readAllBytes(file), root)) {
                return;
            }
            Path previous = Files.move(file, file.resolveSibling(file.getFileName() + ".previous"), REPLACE_EXISTING);
            events.publish(
                    NodeEvent.Kind.PROBLEM,
                    "the local CA has a new root, which clients do not trust yet. The old one is in " + previous);
        }
        PrivateFiles.replace(file, root);
        // The certificate is public, and copies of the file keep its mode.
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r--r--"));
    }
}
