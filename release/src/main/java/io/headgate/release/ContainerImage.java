package io.headgate.release;

import static io.headgate.release.OciImageWriter.object;
import static java.util.Map.entry;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;

/**
 * Builds the container image from three layers: system libraries of the build machine, Java with the program, and the
 * AOT cache. It has no base image, so nothing needs to be fetched.
 */
record ContainerImage(ReleaseInputs release) {
    private static final String HOME = "usr/lib/headgate";

    /** By number: Kubernetes wants to see that it is not root. */
    private static final int USER = 65532;

    /**
     * Writes the image.
     *
     * @param complete see {@link InstallationBuilder#complete}
     * @param caches see {@link AotCaches}; may be empty
     * @param documents of which it has the licences
     */
    void write(PackageTree complete, PackageTree caches, PackageTree documents, Path to)
            throws IOException, InterruptedException {
        PackageTree system = system();
        PackageTree program = new PackageTree();
        complete.entries()
                .forEach(
                        (path, entry) -> (path.startsWith("runtime") ? system : program).put(HOME + "/" + path, entry));
        documents.entries().forEach((path, entry) -> {
            if (path.startsWith("licences/")) {
                program.put("usr/share/doc/headgate/" + path, entry);
            }
        });
        // Loopback is the container's own there.
        String served = Files.readString(release.source("release/headgate.yaml"));
        program.text("etc/headgate/headgate.yaml", served.replace("bind: \"127.0.0.1:8080\"", "bind: \":8080\""));
        Path layers = Files.createDirectory(release.scratch().resolve("layers"));
        new OciImageWriter(layers, release.time())
                .layer(system, "the system's libraries and Java")
                .layer(program, "Headgate")
                .layer(new PackageTree().tree(HOME, caches), "the AOT cache")
                .write("localhost/headgate:" + release.version(), release.architecture(), config(), to);
    }

    private static Map<String, Object> config() {
        List<String> environment = List.of(
                "PATH=/" + HOME + "/bin:/usr/bin:/bin", "HOME=/var/lib/headgate", "STATE_DIRECTORY=/var/lib/headgate");
        return object(
                entry("User", USER + ":" + USER),
                entry("ExposedPorts", object(entry("8080/tcp", Map.of()))),
                entry("Env", environment),
                entry("Entrypoint", List.of("/" + HOME + "/bin/headgate")),
                entry("Cmd", List.of("run", "/etc/headgate/headgate.yaml")),
                entry("WorkingDir", "/var/lib/headgate"),
                entry("StopSignal", "SIGTERM"));
    }

    /** The least that a Java and a shell need, as it is on this machine. */
    private PackageTree system() throws IOException, InterruptedException {
        Path shell = Path.of("/bin/sh").toRealPath();
        List<Path> programs = new ArrayList<>(SystemLibraries.binaries(release.scratch()));
        programs.add(shell);
        SortedSet<Path> libraries = SystemLibraries.of(programs, release.scratch());
        // What the C library loads by itself: to look names up, and to end threads.
        for (Path library : List.copyOf(libraries)) {
            for (String name : List.of("libnss_dns.so.2", "libnss_files.so.2", "libresolv.so.2", "libgcc_s.so.1")) {
                Path beside = library.resolveSibling(name);
                if (library.getFileName().toString().equals("libc.so.6") && Files.exists(beside)) {
                    libraries.add(beside);
                }
            }
        }
        String user = "headgate:x:" + USER + ":";
        PackageTree system = new PackageTree()
                .file("bin/sh", shell)
                .text("etc/passwd", "root:x:0:0:root:/:/bin/sh\n" + user + USER + "::/var/lib/headgate:/bin/sh\n")
                .text("etc/group", "root:x:0:\n" + user + "\n")
                .text("etc/nsswitch.conf", "hosts: files dns\n")
                .put("tmp", new PackageTree.Entry.Folder(01777, /* owner= */ 0))
                .put("var/lib/headgate", new PackageTree.Entry.Folder(0700, USER));
        for (Path library : libraries) {
            system.file(library.toString().substring(1), library.toRealPath());
        }
        List<Path> foreign = new ArrayList<>(libraries);
        foreign.add(shell);
        Path authorities = Path.of("/etc/ssl/certs/ca-certificates.crt");
        SortedSet<String> packages = SystemLibraries.packages(foreign);
        if (Files.exists(authorities)) {
            system.file(authorities.toString().substring(1), authorities);
            packages.add("ca-certificates");
        }
        for (String each : packages) {
            Path rights = Path.of("/usr/share/doc", each, "copyright");
            if (Files.exists(rights)) {
                system.file(rights.toString().substring(1), rights);
            }
        }
        return system;
    }
}
