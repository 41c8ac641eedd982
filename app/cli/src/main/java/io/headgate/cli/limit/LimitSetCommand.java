package io.headgate.cli.limit;

import io.headgate.cli.ConfigCommit;
import io.headgate.fleet.config.ConfigChange;
import io.headgate.rollout.submit.ChangeSubmitter;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code headgate limit set}: changes the numbers of a limit or a plan on all nodes. */
@Command(
        name = "set",
        description = "Change the rate, burst or quota of a limit in the shared configuration.",
        mixinStandardHelpOptions = true)
final class LimitSetCommand implements Callable<Integer> {
    private static final String RATE = "rate=";
    private static final String BURST = "burst=";
    private static final String QUOTA = "quota=";

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Mixin
    private ConfigCommit commit = new ConfigCommit();

    @Parameters(
            index = "0",
            paramLabel = "LIMIT",
            description = "Name of the limit, or LIMIT:PLAN for one of its plans.")
    private String name = "";

    @Parameters(
            index = "1..*",
            arity = "1..2",
            paramLabel = "NAME=VALUE",
            description =
                    "New values, such as rate=100/s burst=50, or quota=1000/month. An omitted value is unchanged.")
    private List<String> values = List.of();

    @Override
    public Integer call() throws InterruptedException {
        String rate = null;
        Integer burst = null;
        String quota = null;
        for (String each : values) {
            if (each.startsWith(RATE) && rate == null) {
                rate = each.substring(RATE.length());
            } else if (each.startsWith(BURST) && burst == null) {
                burst = burst(each.substring(BURST.length()));
            } else if (each.startsWith(QUOTA) && quota == null) {
                quota = each.substring(QUOTA.length());
            } else {
                throw new ParameterException(
                        spec.commandLine(),
                        each + " (expected: rate=RATE, burst=BURST or quota=QUOTA, each at most once)");
            }
        }
        var change = new ConfigChange.Quota(name, rate, burst, quota);
        return commit.run(
                Path.of("").toAbsolutePath(),
                "limit set " + name + " " + String.join(" ", values),
                (editor, signature) -> editor.apply(List.of(change), commit.force(), signature),
                (_, outcome) -> ChangeSubmitter.notesOnDirect(outcome));
    }

    private @Nullable Integer burst(String text) {
        try {
            return Integer.valueOf(text);
        } catch (NumberFormatException _) {
            throw new ParameterException(
                    spec.commandLine(), BURST + text + " (expected: a whole number, such as burst=50)");
        }
    }
}
