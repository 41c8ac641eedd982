package io.headgate.cli.drill;

import io.headgate.cli.DurationConverter;
import io.headgate.cli.StoreClientOptions;
import io.headgate.configuration.yaml.DurationBounds;
import io.headgate.failover.CommandHost;
import io.headgate.failover.DataStoreException;
import io.headgate.failover.DataStoreSpec;
import io.headgate.failover.PostgresServerSpec;
import io.headgate.failover.fencing.PostgresFencingAgent;
import io.headgate.member.enrolment.MachineRenewal;
import io.headgate.process.Signals;
import io.headgate.store.Store;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/**
 * {@code headgate drill guard}: runs the fencing agent, {@link PostgresFencingAgent}, on a PostgreSQL server's machine.
 */
@Command(
        name = "guard",
        description = {
            "Run the fencing agent on a PostgreSQL server's machine. It stops the server when its site may no"
                    + " longer accept writes.",
            "Runs until SIGTERM, which shuts a primary down and releases its write lease."
        },
        mixinStandardHelpOptions = true)
final class DrillGuardCommand implements Callable<Integer> {
    private static final DurationBounds LEASES = new DurationBounds(Duration.ofSeconds(2), Duration.ofMinutes(10));

    @Spec
    private CommandSpec command = CommandSpec.create();

    @Parameters(
            index = "0",
            paramLabel = "PLAN",
            description = "The drill plan file or, with --lease, the server's data directory.")
    private Path source = Path.of("");

    @Mixin
    private StoreClientOptions client = new StoreClientOptions();

    @Parameters(index = "1", paramLabel = "STORE", description = "A data store of the plan that sets guard.")
    private String name = "";

    @Parameters(index = "2", paramLabel = "SITE", description = "The site whose server is on this machine.")
    private String site = "";

    @Option(
            names = "--user",
            paramLabel = "USER",
            description = "OS user that PostgreSQL runs as (default: the current user).")
    private String user = System.getProperty("user.name", "");

    @Option(
            names = "--lease",
            paramLabel = "DURATION",
            converter = DurationConverter.class,
            description = "Run without a copy of the plan, with this write lease: the plan's value of guard.")
    private @Nullable Duration ownLease;

    @Option(
            names = "--programs",
            paramLabel = "DIR",
            description = "With --lease: the directory with pg_ctl (default: /usr/lib/postgresql/VERSION/bin).")
    private @Nullable Path programs;

    @Option(
            names = "--configuration",
            paramLabel = "DIR",
            description = "With --lease: the directory with postgresql.conf (default: the data directory).")
    private @Nullable Path configuration;

    /** What is guarded. */
    private record Guarded(PostgresServerSpec server, Duration lease) {}

    @Override
    public Integer call() throws InterruptedException {
        if (ownLease != null) {
            client.check("--lease", ownLease, LEASES);
            var guarded = new Guarded(localServer(), ownLease);
            return client.withStoreOnceAvailable(store -> guard(guarded, store));
        }
        if (programs != null || configuration != null || Files.isDirectory(source)) {
            throw usage("a data directory, --programs and --configuration require --lease");
        }
        return new DrillCommand.PlanFile(command, source).with(valid -> {
            DataStoreSpec spec = valid.plan().stores().get(name);
            Guarded guarded = spec instanceof DataStoreSpec.Postgres postgres ? guarded(postgres) : null;
            return guarded == null
                    ? client.failed("The plan has no guarded PostgreSQL server for " + name + " at " + site
                            + ". Check both names, and set guard (such as guard: 10s) in the data store.")
                    : client.withStoreOnceAvailable(store -> guard(guarded, store));
        });
    }

    /** The agent controls the server through its files and programs, so the address is not used. */
    private PostgresServerSpec localServer() {
        Path data = source.toAbsolutePath().normalize();
        Path bin = programs == null ? Path.of("/usr/lib/postgresql", version(data), "bin") : programs.toAbsolutePath();
        Path settings = configuration == null ? data : configuration.toAbsolutePath();
        requireFile(data, "PG_VERSION", "With --lease, pass the server's data directory instead of a plan.");
        requireFile(bin, "pg_ctl", "Set --programs.");
        requireFile(settings, "postgresql.conf", "Set --configuration.");
        return new PostgresServerSpec(
                "localhost", 5432, data, settings, bin, CommandHost.as(user), List.of(), List.of());
    }

    /** Returns the major version of a data directory, or an empty string if it has none. */
    private static String version(Path data) {
        try {
            String version = Files.readString(data.resolve("PG_VERSION")).strip();
            return version.matches("[0-9]+") ? version : "";
        } catch (IOException _) {
            return "";
        }
    }

    private void requireFile(Path directory, String file, String advice) {
        if (!Files.isReadable(directory.resolve(file))) {
            throw usage("cannot read " + directory.resolve(file) + ". " + advice);
        }
    }

    private ParameterException usage(String message) {
        return new ParameterException(command.commandLine(), message);
    }

    private @Nullable Guarded guarded(DataStoreSpec.Postgres postgres) {
        PostgresServerSpec its = postgres.servers().get(site);
        Duration lease = postgres.guardLease();
        // The plan's remote access and start and stop commands are for other machines; the fencing agent runs locally.
        return its == null || lease == null
                ? null
                : new Guarded(
                        new PostgresServerSpec(
                                its.host(),
                                its.port(),
                                its.data(),
                                its.configuration(),
                                its.programs(),
                                CommandHost.as(user),
                                List.of(),
                                List.of()),
                        lease);
    }

    private int guard(Guarded guarded, Store store) {
        Thread guard = Thread.currentThread();
        Signals.on("TERM", guard::interrupt);
        Signals.on("INT", guard::interrupt);
        try (var _ = MachineRenewal.start(client.access().credentials())) {
            PostgresFencingAgent.run(name, site, guarded.server(), guarded.lease(), store, client::warn);
        } catch (InterruptedException _) {
            // It was told to end, and has.
        } catch (DataStoreException e) {
            return client.failed(String.valueOf(e.getMessage()));
        }
        return CommandLine.ExitCode.OK;
    }
}
