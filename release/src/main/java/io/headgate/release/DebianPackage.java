package io.headgate.release;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.zip.GZIPOutputStream;
import org.apache.commons.compress.archivers.ar.ArArchiveEntry;
import org.apache.commons.compress.archivers.ar.ArArchiveOutputStream;

/**
 * Builds the Debian package, which installs Headgate as a service in Debian's standard locations. The format, deb(5),
 * is an ar archive of a version, the control files and the data, so dpkg-deb is not needed.
 *
 * @param maintainer the control field of that name; deb-control(5) requires {@code Name <address>}
 */
record DebianPackage(ReleaseInputs release, String maintainer) {

    /** The version as Debian orders it: 1.0-SNAPSHOT is older than 1.0. */
    String version() {
        return release.version().replace('-', '~');
    }

    /**
     * Writes the package.
     *
     * @param complete see {@link InstallationBuilder#complete}
     * @param documents the manual, man pages and shell completion
     */
    void write(PackageTree complete, PackageTree documents, Path to) throws IOException, InterruptedException {
        Path sources = release.source("release/debian");
        PackageTree files = new PackageTree()
                .tree("usr/lib/headgate", complete)
                .put("usr/bin/headgate", new PackageTree.Entry.Link("../lib/headgate/bin/headgate"))
                .file("usr/lib/systemd/system/headgate.service", sources.resolve("headgate.service"))
                // Templates that postinst copies to /etc. As conffiles, any change would stop upgrades at a prompt.
                .put("etc/headgate", new PackageTree.Entry.Folder(0755, /* owner= */ 0))
                .file("usr/share/headgate/default", sources.resolve("default"))
                .file("usr/share/headgate/logrotate", sources.resolve("logrotate"))
                .file("usr/share/headgate/headgate.yaml", release.source("release/headgate.yaml"))
                .file("usr/share/doc/headgate/copyright", sources.resolve("copyright"));
        for (var entry : documents.entries().entrySet()) {
            String path = entry.getKey();
            if (path.endsWith(".1")
                    && entry.getValue() instanceof PackageTree.Entry.Data(int _, PackageTree.Content page)) {
                files.bytes("usr/" + path + ".gz", packed(page));
            } else if (path.startsWith("share/")) {
                files.put("usr/" + path, entry.getValue());
            } else if (!path.equals("docs")) {
                files.put("usr/share/doc/headgate/" + path.replaceFirst("^docs/", ""), entry.getValue());
            }
        }
        PackageTree control = new PackageTree().text("control", control(files));
        for (String script : List.of("postinst", "prerm", "postrm")) {
            control.script(script, Files.readString(sources.resolve(script)));
        }
        pack(control, files, to);
    }

    /** Omits quiche, which on arm64 needs a newer glibc than all others. Only a listener with HTTP/3 loads it. */
    static String requiredGlibc(List<Path> binaries) throws IOException {
        return SystemLibraries.glibc(binaries.stream()
                .filter(binary -> !binary.getFileName().toString().contains("quiche"))
                .toList());
    }

    private String control(PackageTree files) throws IOException, InterruptedException {
        // Those of the linked Java, and the native libraries.
        List<Path> binaries = SystemLibraries.binaries(release.scratch());
        SortedSet<String> others =
                new TreeSet<>(SystemLibraries.packages(SystemLibraries.of(binaries, release.scratch())));
        others.remove("libc6");
        others.add("adduser");
        return """
                Package: headgate
                Version: %s
                Architecture: %s
                Maintainer: %s
                Installed-Size: %d
                Depends: libc6 (>= %s), %s
                Recommends: ca-certificates, libssl3, logrotate
                Suggests: nftables, conntrack
                Section: net
                Priority: optional
                Description: reverse proxy, load balancer and authoritative DNS server
                 Headgate balances HTTP, TCP and UDP traffic for services that run in several
                 data centres, fails over between sites by DNS, and includes a replicated store
                 with the etcd v3 API. The package bundles a Java runtime.
                """.formatted(
                        version(),
                        release.architecture(),
                        maintainer,
                        installedKib(files),
                        requiredGlibc(binaries),
                        String.join(", ", others));
    }

    private static byte[] packed(PackageTree.Content content) throws IOException {
        var packed = new ByteArrayOutputStream();
        try (OutputStream out = new GZIPOutputStream(packed);
                var in = content.open()) {
            in.transferTo(out);
        }
        return packed.toByteArray();
    }

    // The format.

    private void pack(PackageTree control, PackageTree files, Path to) throws IOException {
        Path data = release.scratch().resolve("data.tar.gz");
        try (OutputStream out = new GZIPOutputStream(Files.newOutputStream(data), /* size= */ 1 << 16)) {
            Tar.write(files, "./", release.time(), out);
        }
        var about = new ByteArrayOutputStream();
        try (OutputStream out = new GZIPOutputStream(about)) {
            Tar.write(control, "./", release.time(), out);
        }
        try (var out = new ArArchiveOutputStream(Files.newOutputStream(to))) {
            member(out, "debian-binary", new PackageTree.Content.OfBytes("2.0\n".getBytes(US_ASCII)));
            member(out, "control.tar.gz", new PackageTree.Content.OfBytes(about.toByteArray()));
            member(out, "data.tar.gz", new PackageTree.Content.OfFile(data));
        }
    }

    private void member(ArArchiveOutputStream out, String name, PackageTree.Content content) throws IOException {
        long seconds = release.time().getEpochSecond();
        out.putArchiveEntry(
                new ArArchiveEntry(name, content.size(), /* userId= */ 0, /* groupId= */ 0, 0100644, seconds));
        try (InputStream in = content.open()) {
            in.transferTo(out);
        }
        out.closeArchiveEntry();
    }

    /** What dpkg shows of a package's size, in KiB. */
    private static long installedKib(PackageTree files) throws IOException {
        long kib = 0;
        for (PackageTree.Entry entry : files.entries().values()) {
            kib += entry instanceof PackageTree.Entry.Data(int _, PackageTree.Content content)
                    ? (content.size() + 1023) / 1024
                    : 1;
        }
        return kib;
    }
}
