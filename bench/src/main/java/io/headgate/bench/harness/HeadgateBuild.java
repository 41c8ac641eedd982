package io.headgate.bench.harness;

import io.headgate.bench.process.BenchFailure;
import io.headgate.bench.process.ExternalCommand;
import io.headgate.bench.process.ServerLaunch;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * A Headgate checkout or installation under test, started through its launcher. Variants differ by name and JVM
 * arguments, to compare transports or garbage collectors, or by directory, to compare versions.
 *
 * @param root folder of the launcher
 * @param arguments divided by blanks: {@code --transport=NAME} goes to {@code run}, the rest to the launcher as {@code
 *     HEADGATE_OPTS}
 */
public record HeadgateBuild(String name, Path root, String arguments) implements BenchSubject {
    /** A checkout, perhaps with arguments, each of which begins with a dash: a folder does not. */
    private static final Pattern CHECKOUT = Pattern.compile("(?<folder>[^-].*?)(?: +(?<arguments>-\\S.*))?");

    /**
     * Another Headgate, as {@code --variant} describes it: {@code name=arguments} is this checkout's, {@code
     * name=FOLDER} or {@code name=FOLDER arguments} that of the launcher in the folder: a checkout, or the {@code bin}
     * of an installation.
     *
     * @param root folder of this checkout
     * @throws BenchUsageException without a name, or for a folder that has no launcher
     */
    static HeadgateBuild variant(String given, Path root) {
        int equals = given.indexOf('=');
        if (equals < 1) {
            throw new BenchUsageException("--variant: " + given + " (expected: name=JVM arguments, or name=FOLDER)");
        }
        var name = given.substring(0, equals);
        var described = given.substring(equals + 1).strip();
        var checkout = CHECKOUT.matcher(described);
        if (!checkout.matches()) {
            return new HeadgateBuild(name, root, described);
        }
        var other = Path.of(checkout.group("folder")).toAbsolutePath().normalize();
        var headgate = new HeadgateBuild(name, other, Objects.requireNonNullElse(checkout.group("arguments"), ""));
        if (!Files.isRegularFile(headgate.launcher()) || !Files.isExecutable(headgate.launcher())) {
            throw new BenchUsageException("--variant: " + given
                    + " (expected: JVM arguments that begin with a dash, or the"
                    + " folder of a checkout or the bin of an installation, with its launcher " + headgate.launcher()
                    + ")");
        }
        return headgate;
    }

    /** Returns whether the manual of this checkout or archive has a page. An older version may lack the feature. */
    public boolean documents(String page) {
        Path manual = root.endsWith("bin") ? root.resolveSibling("docs") : root.resolve("docs");
        return Files.exists(manual.resolve(page));
    }

    /** Returns the version. A checkout is built and trained first, so that it runs with AOT caches as packages do. */
    @Override
    public String version() throws IOException, InterruptedException {
        if (!Files.isExecutable(launcher())) {
            throw new BenchFailure(launcher() + ": not there (expected: the launcher; leave Headgate out with"
                    + " --subjects haproxy,nginx)");
        }
        // Up to 0.3.0, a checkout lacks the option and trains with each build.
        if (Files.exists(root.resolve("mvnw")) && Files.readString(launcher()).contains("--make-cache")) {
            ExternalCommand.output(List.of(launcher().toString(), "--make-cache"), Map.of(), /* limitSeconds= */ 900);
        }
        // The launcher builds on its first use, which may take minutes.
        return ExternalCommand.output(List.of(launcher().toString(), "version"), Map.of(), /* limitSeconds= */ 600)
                .strip()
                .lines()
                .reduce("", (_, last) -> last);
    }

    /** Returns this build with a JVM option, which its own arguments can override. */
    public HeadgateBuild withDefault(String option) {
        return new HeadgateBuild(name, root, (option + " " + arguments).strip());
    }

    /** How to run the configuration in {@code file} with one worker. */
    public ServerLaunch launch(Path file) {
        return launch(List.of(file.toString(), "--workers", "1"));
    }

    /** Returns the launch of {@code headgate run} with these arguments. */
    public ServerLaunch launch(List<String> runArguments) {
        Map<Boolean, List<String>> forRun = Arrays.stream(arguments.split(" "))
                .collect(Collectors.partitioningBy(argument -> argument.startsWith("--transport=")));
        List<String> command = new ArrayList<>(List.of(launcher().toString(), "run"));
        command.addAll(runArguments);
        command.addAll(forRun.get(true));
        return new ServerLaunch(command, Map.of("HEADGATE_OPTS", String.join(" ", forRun.get(false))));
    }

    @Override
    public int warmUpSeconds() {
        return 15;
    }

    @Override
    public boolean isPeer() {
        return false;
    }

    public Path launcher() {
        return root.resolve("headgate");
    }
}
