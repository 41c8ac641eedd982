package io.headgate.bench.harness;

import io.headgate.bench.process.BenchFailure;
import io.headgate.bench.process.StealTime;
import java.io.IOException;
import java.util.Set;

/** The body of a benchmark command, and the mapping of its outcome to an exit code. */
@FunctionalInterface
public interface Benchmark {

    /** Runs it to its end and says whether every figure could be taken. */
    boolean run(BenchArguments arguments) throws IOException, InterruptedException;

    /** Runs one to its exit code: 0 done, 1 failed or some figure is missing, 2 bad usage. */
    static int exitCode(Set<String> options, Benchmark benchmark, String... commandLine) {
        return exitCode(options, /* flags= */ Set.of(), benchmark, commandLine);
    }

    /** The same with options that take no value. */
    static int exitCode(Set<String> options, Set<String> flags, Benchmark benchmark, String... commandLine) {
        try {
            var before = StealTime.now();
            boolean isWhole = benchmark.run(BenchArguments.parse(options, flags, commandLine));
            long stolen = StealTime.now().percentSince(before);
            if (stolen > 0) {
                BenchProgress.say(
                        "this machine's host took " + stolen + "% of its time, which is in all times but CPU");
            }
            return isWhole ? 0 : 1;
        } catch (BenchUsageException wrong) {
            System.err.println(wrong.getMessage());
            return 2;
        } catch (BenchFailure | IOException failure) {
            System.err.println(failure.getMessage());
            return 1;
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return 1;
        }
    }
}
