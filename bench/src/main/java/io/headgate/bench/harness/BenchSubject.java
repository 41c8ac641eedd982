package io.headgate.bench.harness;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;

/** A program under test in any benchmark: Headgate or a peer that it is compared with. */
public interface BenchSubject {

    /** Name in tables and on the command line. */
    String name();

    /** What it says its version is, in one line. Called once before anything is measured, so it may build. */
    String version() throws IOException, InterruptedException;

    /** Seconds of load before the first figure is taken, unless the command line says otherwise. */
    int warmUpSeconds();

    /** Whether it is one of those that Headgate is compared with. */
    boolean isPeer();

    /**
     * Those that {@code --subjects}, {@code --headgate-args} and {@code --variant} name, in that order.
     *
     * @param root folder of this checkout
     * @param others what may be named beside {@code headgate}
     * @param usual the value of {@code --subjects} when there is none
     * @param job gives a Headgate what is compared here to do
     * @throws BenchUsageException for an unknown or repeated name, or a variant that cannot be started
     */
    static <C extends BenchSubject> List<C> select(
            BenchArguments arguments,
            Path root,
            List<? extends C> others,
            String usual,
            Function<HeadgateBuild, C> job) {
        var selected = new ArrayList<C>();
        for (var name : arguments.words("subjects", usual)) {
            selected.add(
                    name.equals("headgate")
                            ? job.apply(new HeadgateBuild(name, root, arguments.text("headgate-args", "")))
                            : named(name, others));
        }
        for (var variant : arguments.all("variant")) {
            selected.add(job.apply(HeadgateBuild.variant(variant, root)));
        }
        var names = selected.stream().map(BenchSubject::name).toList();
        if (names.isEmpty() || names.stream().distinct().count() < names.size()) {
            throw new BenchUsageException(
                    "--subjects, --variant: " + names + " (expected: at least one, each name once)");
        }
        return List.copyOf(selected);
    }

    private static <C extends BenchSubject> C named(String name, List<? extends C> others) {
        for (var other : others) {
            if (other.name().equals(name)) {
                return other;
            }
        }
        throw new BenchUsageException("--subjects: " + name + " (expected: headgate or "
                + others.stream().map(BenchSubject::name).collect(Collectors.joining(" or ")) + ")");
    }

    /** Name and version of each, for the head of a report; Headgate's launcher builds for this when it has to. */
    static List<String> versions(List<? extends BenchSubject> contenders) throws IOException, InterruptedException {
        var versions = new ArrayList<String>();
        for (var contender : contenders) {
            versions.add(contender.name() + ": " + contender.version());
        }
        return versions;
    }
}
