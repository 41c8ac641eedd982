package io.headgate.cli.dns;

import io.headgate.base.PrivateFiles;
import io.headgate.dns.migration.TransferredZone;
import io.headgate.dns.wire.DnsName;
import io.headgate.dns.zone.ZoneFile;
import java.io.IOException;
import java.io.InputStream;
import java.io.Writer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.List;

/** The zone file that {@code dns import} writes. It appears under its name complete, or not at all. */
record ImportedZoneFile(Path path) implements ZoneFile.Text {
    /** @param replaces whether an existing file is replaced; otherwise it is an error */
    void write(TransferredZone zone, String comment, boolean replaces) throws IOException {
        // A link keeps pointing to the file, and the file keeps the permissions that let a node read it.
        boolean exists = replaces && Files.exists(path);
        Path target = exists ? path.toRealPath() : path;
        Path temporary = target.resolveSibling(
                target.getFileName() + "." + ProcessHandle.current().pid() + ".part");
        Files.createFile(temporary);
        // Covers Ctrl-C and SIGTERM.
        temporary.toFile().deleteOnExit();
        try {
            try (Writer out = Files.newBufferedWriter(temporary);
                    FileChannel channel = FileChannel.open(temporary, StandardOpenOption.WRITE)) {
                if (exists
                        && target.getFileSystem().supportedFileAttributeViews().contains("posix")) {
                    Files.setPosixFilePermissions(temporary, Files.getPosixFilePermissions(target));
                }
                out.write("; " + comment + "\n");
                zone.write(out);
                out.flush();
                channel.force(/* metaData= */ true);
            }
            if (replaces) {
                Files.move(temporary, target, StandardCopyOption.ATOMIC_MOVE);
            } else {
                Files.move(temporary, target);
            }
            PrivateFiles.syncDirectory(target.resolveSibling("."));
        } finally {
            Files.deleteIfExists(temporary);
        }
    }

    /** Loads the file as a node would. */
    ZoneFile.Outcome load(DnsName apex) throws IOException {
        return ZoneFile.read(apex, this, List.of(), List.of());
    }

    @Override
    public String name() {
        return path.toString();
    }

    @Override
    public long octets() {
        return path.toFile().length();
    }

    @Override
    public InputStream open() throws IOException {
        return Files.newInputStream(path);
    }

    @Override
    public ZoneFile.Text included(String name) {
        return new ImportedZoneFile(path.resolveSibling(name));
    }
}
