package io.headgate.bench.kubernetes;

import io.headgate.bench.process.BenchFailure;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/** Derives from the Helm chart's default values the options that make a JVM behave as it does in the chart's pod. */
final class ChartValues {
    static final String FILE = "release/kubernetes/chart/values.yaml";

    /** With less memory than this, Java 25 chooses the serial collector. */
    private static final long SERVER_CLASS_MEBIBYTES = 1792;

    private static final Pattern JAVA_OPTIONS = Pattern.compile("(?m)^javaOptions: \"?(.*?)\"?$");
    private static final Pattern LIMITS = Pattern.compile("(?m)^  limits:.*$");
    private static final Pattern MEMORY = Pattern.compile("memory: (\\d+)(Mi|Gi)");

    private ChartValues() {}

    /** @throws BenchFailure if the values are not written as expected, so that no setting is silently missed */
    static List<String> javaOptions(String values) {
        var options = new ArrayList<String>();
        var limits = LIMITS.matcher(values);
        if (limits.find()) {
            var memory = MEMORY.matcher(limits.group());
            if (!memory.find()) {
                throw new BenchFailure(FILE + ":" + limits.group() + " (expected: a memory limit in Mi or Gi here)");
            }
            long mebibytes = Long.parseLong(memory.group(1)) * (memory.group(2).equals("Gi") ? 1024 : 1);
            options.add("-XX:MaxRAM=" + mebibytes + "m");
            if (mebibytes < SERVER_CLASS_MEBIBYTES) {
                // Not NeverActAsServerClassMachine: that also disables the optimizing compiler, which a pod has.
                options.add("-XX:+UseSerialGC");
            }
        }
        var given = JAVA_OPTIONS.matcher(values);
        if (!given.find()) {
            throw new BenchFailure(FILE + ": no javaOptions (expected: a line with that key)");
        }
        if (!given.group(1).isEmpty()) {
            options.addAll(List.of(given.group(1).split(" +", -1)));
        }
        return options;
    }
}
