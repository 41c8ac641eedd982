package io.headgate.tools;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * The external programs that the tests of one run can start.
 *
 * @param path the {@code PATH} of the tests
 * @param missing programs that could not be provided; their tests are skipped
 */
record TestPrograms(String path, List<String> missing) {
    /** Provides the programs that the options need, with {@code tools/counterparts}. */
    static TestPrograms provide(VerifyOptions options, Checkout checkout) throws IOException, InterruptedException {
        List<String> missing = List.of();
        boolean installs = options.has(VerifyOptions.Flag.INSTALL);
        if (installs || !(options.level() instanceof VerifyOptions.Level.Quick)) {
            List<String> groups = options.isAll() ? List.of("tests", "exhaustive") : List.of("tests");
            missing = counterparts(options, checkout, installs ? "install" : "fetch", groups)
                    .lines()
                    .toList();
        }
        if (options.runsOnlyQuickTests()) {
            // A quick test that starts another program fails on every machine, not only on one without that program.
            return new TestPrograms(System.getProperty("java.home") + "/bin", missing);
        }
        return new TestPrograms(counterparts(options, checkout, "path", List.of()), missing);
    }

    private static String counterparts(VerifyOptions options, Checkout checkout, String action, List<String> names)
            throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(
                List.of(checkout.root().resolve("tools/counterparts").toString(), action));
        if (options.isAll()) {
            command.add("--unstable");
        }
        command.addAll(names);
        Checkout.Output output = checkout.capture(command);
        if (output.exitCode() != 0 && output.text().isEmpty()) {
            throw new UsageException("tools/counterparts failed with exit code " + output.exitCode() + ".");
        }
        return output.text().strip();
    }
}
