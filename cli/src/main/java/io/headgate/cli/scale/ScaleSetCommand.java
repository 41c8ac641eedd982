package io.headgate.cli.scale;

import io.headgate.cli.AdminOptions;
import io.headgate.cli.DurationConverter;
import io.headgate.node.api.ScalingApi;
import java.time.Duration;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code headgate scale set}: temporarily overrides a pool's size. */
@Command(
        name = "set",
        description = "Have a pool have so many replicas for a while, whatever its load is.",
        mixinStandardHelpOptions = true)
final class ScaleSetCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Mixin
    private AdminOptions node = new AdminOptions();

    @Parameters(
            index = "0",
            paramLabel = "POOL",
            description = "A pool that is scaled, or the name of its scaling where it has several.")
    private String pool = "";

    @Parameters(index = "1", paramLabel = "N", description = "How many replicas, or how large they are.")
    private int size;

    @Option(
            names = "--for",
            paramLabel = "DURATION",
            required = true,
            converter = DurationConverter.class,
            description = "When the load decides again, such as 2h.")
    private Duration time = Duration.ZERO;

    @Override
    public Integer call() {
        DurationConverter.check(spec, "--for", time, ScalingApi.TIME);
        return ScaleReleaseCommand.ask(
                spec,
                node.client(spec),
                ScalingApi.SET + "?pool=" + ScaleReleaseCommand.encoded(pool) + "&size=" + size + "&for="
                        + time.toSeconds() + "s");
    }
}
