package io.headgate.cli.config;

import io.headgate.cli.ConfigCommit;
import io.headgate.cli.DurationConverter;
import io.headgate.configuration.model.SiteDrain;
import io.headgate.fleet.config.ConfigChange;
import io.headgate.fleet.config.ConfigEditor.Outcome;
import io.headgate.fleet.config.ConfigRepository;
import io.headgate.rollout.impact.ChangeInspector;
import io.headgate.store.Store;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.BiFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code headgate drain} and {@code headgate undrain}: stop and resume sending new clients to a site or endpoint. */
@Command(mixinStandardHelpOptions = true)
public final class DrainCommand implements Callable<Integer> {
    private static final String DRAIN = "drain";
    private static final String OVER = "--over";
    private static final String SHARE = "--share";
    private static final String FOR = "--for";
    private static final Path HERE = Path.of("").toAbsolutePath();
    private static final Pattern PERCENT = Pattern.compile("([1-9][0-9]?|100)%?");

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Mixin
    private ConfigCommit commit = new ConfigCommit();

    @Parameters(index = "0", paramLabel = "site|endpoint", description = "The literal word site or endpoint.")
    private String kind = "";

    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "NAME",
            description = "Name of the site, or of the endpoint's pool, in the shared configuration.")
    private String name = "";

    @Parameters(
            index = "2",
            arity = "0..1",
            paramLabel = "ADDRESS",
            description = "Address of the endpoint, such as 10.0.1.10:9000.")
    private String address = "";

    @Option(
            names = OVER,
            paramLabel = "DURATION",
            converter = DurationConverter.class,
            description = "Move clients away gradually over this period (default: all at once).")
    private @Nullable Duration over;

    @Option(
            names = SHARE,
            paramLabel = "PERCENT",
            description = "Percentage of clients to move away, such as 5%% (default: all).")
    private String share = "100%";

    @Option(
            names = FOR,
            paramLabel = "DURATION",
            converter = DurationConverter.class,
            description = "Undrain the site automatically after this time.")
    private @Nullable Duration lasting;

    public static CommandLine drain() {
        return named(
                DRAIN, "Stop sending new clients to a site or an endpoint. Clients that still reach it are served.");
    }

    public static CommandLine undrain() {
        CommandLine undrain = named("undrain", "Resume sending clients to a drained site or endpoint.");
        CommandSpec options = undrain.getCommandSpec();
        OptionSpec gradually = options.findOption(OVER).toBuilder()
                .description("Send a site's clients back gradually over this period (default: all at once).")
                .build();
        for (String option : List.of(OVER, SHARE, FOR)) {
            options.remove(options.findOption(option));
        }
        options.addOption(gradually);
        return undrain;
    }

    private static CommandLine named(String name, String description) {
        var command = new CommandLine(new DrainCommand());
        command.getCommandSpec().name(name).usageMessage().description(description);
        return command;
    }

    @Override
    public Integer call() throws InterruptedException {
        return kind.equals("endpoint") ? changeEndpoint() : changeSite();
    }

    private int changeSite() throws InterruptedException {
        if (!kind.equals("site") || name.isEmpty() || !address.isEmpty()) {
            throw misuse("site " + (name.isEmpty() && !kind.equals("site") ? kind : "NAME"));
        }
        if (over != null) {
            DurationConverter.check(spec, OVER, over, SiteDrain.OVER);
        }
        ConfigChange.Drain change = spec.name().equals(DRAIN)
                ? new ConfigChange.Drain(name, howDrained())
                : ConfigChange.Drain.undrain(name, now(), over);
        return commit(
                change,
                spec.name() + " site " + name,
                (store, outcome) -> new ChangeInspector(store, commit.editor(new ConfigRepository(store), HERE))
                        .warnings(change, outcome, now()));
    }

    private int changeEndpoint() throws InterruptedException {
        if (address.isEmpty()) {
            throw misuse("endpoint POOL ADDRESS");
        }
        for (String option : List.of(OVER, SHARE, FOR)) {
            if (spec.commandLine().getParseResult().hasMatchedOption(option)) {
                throw new ParameterException(spec.commandLine(), option + " applies only to sites");
            }
        }
        var change = new ConfigChange.DrainEndpoint(name, address, spec.name().equals(DRAIN));
        return commit(change, change.summary(), (_, _) -> List.of());
    }

    private ParameterException misuse(String expected) {
        String given = String.join(" ", kind, name, address).strip();
        return new ParameterException(spec.commandLine(), given + " (expected: " + spec.name() + " " + expected + ")");
    }

    private int commit(ConfigChange change, String message, BiFunction<Store, Outcome, List<String>> notes)
            throws InterruptedException {
        return commit.run(
                HERE, message, (editor, signature) -> editor.apply(List.of(change), commit.force(), signature), notes);
    }

    private SiteDrain howDrained() {
        Matcher part = PERCENT.matcher(share);
        if (!part.matches()) {
            throw new ParameterException(spec.commandLine(), SHARE + ": " + share + " (expected: 1%..100%)");
        }
        if (lasting != null) {
            DurationConverter.check(spec, FOR, lasting, SiteDrain.LASTING);
        }
        int percent = Integer.parseInt(part.group(1));
        return over == null
                ? SiteDrain.part(percent, now(), lasting)
                : new SiteDrain(now().truncatedTo(ChronoUnit.SECONDS), over, percent, lasting);
    }

    private Instant now() {
        return commit.client().clock().instant();
    }
}
