package io.headgate.release;

import io.headgate.server.Main;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import java.util.zip.GZIPOutputStream;
import org.jspecify.annotations.Nullable;
import picocli.AutoComplete;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The command {@code ./headgate package}, which builds the release packages. */
@Command(
        name = "headgate package",
        description = {
            "Build installable packages from this checkout. The output is reproducible, except for the AOT"
                    + " caches.",
            "",
            "  archive   tar.gz for this platform, with a bundled Java runtime",
            "  portable  tar.gz without a runtime, for any system with Java 25 or newer",
            "  deb       Debian package: systemd service, manual pages, shell completion",
            "  image     container image, for docker load, podman load and skopeo",
            ""
        },
        mixinStandardHelpOptions = true)
public final class PackageCommand implements Callable<Integer> {
    /** The project has no mail address, so only the person who builds a package can give one. */
    private static final String DEFAULT_MAINTAINER = "Headgate contributors";

    private static final Pattern NAME_AND_ADDRESS = Pattern.compile("[^<>\\s][^<>\\p{Cntrl}]* <[^<>@\\s]+@[^<>@\\s]+>");

    private enum Kind {
        ARCHIVE,
        PORTABLE,
        DEB,
        IMAGE
    }

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Parameters(paramLabel = "KIND", arity = "0..*", description = "Packages to build (default: all).")
    private List<Kind> wanted = List.of();

    @Option(names = "--to", paramLabel = "DIR", description = "Output directory (default: dist/ in the checkout).")
    private @Nullable Path to;

    @Option(
            names = "--maintainer",
            paramLabel = "'NAME <ADDRESS>'",
            description = "Maintainer of the Debian package (default: " + DEFAULT_MAINTAINER + ", without an address).")
    private @Nullable String maintainer;

    @Option(
            names = "--training",
            paramLabel = "SECONDS",
            description = "Load for training each AOT cache; 0 ships none (default: ${DEFAULT-VALUE}).")
    private int trainingSeconds = 60;

    /** Runs on the class path of a built Headgate, with its checkout in the property {@code headgate.root}. */
    public static void main(String[] arguments) {
        System.exit(new CommandLine(new PackageCommand())
                .setCaseInsensitiveEnumValuesAllowed(true)
                .setExecutionExceptionHandler((problem, command, _) -> {
                    if (!(problem instanceof IOException)) {
                        throw problem;
                    }
                    command.getErr().println("headgate: " + problem.getMessage());
                    return CommandLine.ExitCode.SOFTWARE;
                })
                .execute(arguments));
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (maintainer != null && !NAME_AND_ADDRESS.matcher(maintainer).matches()) {
            throw new ParameterException(
                    spec.commandLine(),
                    "--maintainer: " + maintainer + " (expected: NAME <ADDRESS>, with a mail address)");
        }
        if (trainingSeconds < 0) {
            throw new ParameterException(
                    spec.commandLine(), "--training: " + trainingSeconds + " (expected: 0 or more)");
        }
        Path root = Path.of(System.getProperty("headgate.root", "")).toAbsolutePath();
        Path dist = Files.createDirectories(to == null ? root.resolve("dist") : to);
        Path scratch = Files.createTempDirectory(dist, ".package-");
        try {
            ReleaseInputs release = ReleaseInputs.of(root, scratch);
            Set<Kind> kinds = wanted.isEmpty() ? EnumSet.allOf(Kind.class) : EnumSet.copyOf(wanted);
            if (!release.isLinux() && kinds.removeAll(Set.of(Kind.DEB, Kind.IMAGE))) {
                spec.commandLine()
                        .getErr()
                        .println("headgate: skipping deb and image, which can only be built on Linux");
            }
            make(release, kinds, dist);
        } finally {
            delete(scratch);
        }
        return CommandLine.ExitCode.OK;
    }

    private void make(ReleaseInputs release, Set<Kind> kinds, Path dist) throws IOException, InterruptedException {
        var installation = new InstallationBuilder(release);
        PackageTree documents = documents(release, installation);
        String name = "headgate-" + release.version();
        Path made = release.scratch().resolve("made");
        if (kinds.contains(Kind.PORTABLE)) {
            archive(release, installation.portable().tree("", documents), made);
            done(made, dist.resolve(name + "-portable.tar.gz"));
        }
        if (kinds.equals(Set.of(Kind.PORTABLE))) {
            return;
        }
        Path runtime = release.scratch().resolve("runtime");
        LinkedRuntime.link(runtime);
        PackageTree complete = installation.complete(runtime);
        PackageTree caches = caches(release, complete);
        PackageTree trained = new PackageTree().tree("", complete).tree("", caches);
        if (kinds.contains(Kind.ARCHIVE)) {
            archive(release, new PackageTree().tree("", trained).tree("", documents), made);
            String system = release.isLinux() ? "-linux-" : "-macos-";
            done(made, dist.resolve(name + system + release.architecture() + ".tar.gz"));
        }
        if (kinds.contains(Kind.DEB)) {
            if (maintainer == null) {
                spec.commandLine()
                        .getErr()
                        .println("headgate: the Debian package's Maintainer has no mail address. To publish the"
                                + " package, build it with --maintainer 'NAME <ADDRESS>'.");
            }
            var debian = new DebianPackage(release, maintainer == null ? DEFAULT_MAINTAINER : maintainer);
            debian.write(trained, documents, made);
            done(made, dist.resolve("headgate_" + debian.version() + "_" + release.architecture() + ".deb"));
        }
        if (kinds.contains(Kind.IMAGE)) {
            new ContainerImage(release).write(complete, caches, documents, made);
            done(made, dist.resolve(name + "-image-" + release.architecture() + ".tar"));
        }
    }

    private PackageTree caches(ReleaseInputs release, PackageTree complete) throws IOException, InterruptedException {
        if (trainingSeconds == 0) {
            return new PackageTree();
        }
        PrintWriter err = spec.commandLine().getErr();
        err.println("headgate: training the AOT caches, with up to " + trainingSeconds + " s of load each");
        return AotCaches.train(release, complete, trainingSeconds, err::println);
    }

    /** The manual, man pages and bash completion, at the paths where man and bash find them beside {@code bin}. */
    private static PackageTree documents(ReleaseInputs release, InstallationBuilder installation) throws IOException {
        PackageTree documents = new PackageTree()
                .file("docs/CHANGELOG.md", release.source("CHANGELOG.md"))
                .folder("docs", release.source("docs"))
                .without("docs/try") // needs a checkout
                .without("docs/try-setup")
                .tree("licences", new Licences(release.root()).of(installation.jars()));
        CommandLine headgate = Main.commandLine();
        documents.tree("share/man/man1", ManualPages.of(headgate, release.version(), release.time()));
        return documents.text("share/bash-completion/completions/headgate", AutoComplete.bash("headgate", headgate));
    }

    private static void archive(ReleaseInputs release, PackageTree files, Path to) throws IOException {
        try (OutputStream out = new GZIPOutputStream(Files.newOutputStream(to), /* size= */ 1 << 16)) {
            Tar.write(files, "headgate-" + release.version() + "/", release.time(), out);
        }
    }

    /** Nobody finds half a package. */
    private void done(Path made, Path name) throws IOException {
        Files.move(made, name, StandardCopyOption.ATOMIC_MOVE);
        PrintWriter out = spec.commandLine().getOut();
        out.println(String.format(Locale.ROOT, "%s  %.1f MB", name, Files.size(name) / 1e6));
        out.flush();
    }

    private static void delete(Path folder) throws IOException {
        try (var files = Files.walk(folder)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }
}
