package io.headgate.cli.drill;

import io.headgate.cli.StoreClientOptions;
import io.headgate.failover.CommandHost;
import io.headgate.failover.DataStoreException;
import io.headgate.failover.DataStoreSpec;
import io.headgate.failover.PostgresServerSpec;
import io.headgate.failover.fencing.PostgresFencingAgent;
import io.headgate.member.enrolment.MachineRenewal;
import io.headgate.process.Signals;
import io.headgate.store.Store;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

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
    @Mixin
    private DrillCommand.PlanFile plan = new DrillCommand.PlanFile();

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

    /** What is guarded. */
    private record Guarded(PostgresServerSpec server, Duration lease) {}

    @Override
    public Integer call() throws InterruptedException {
        return plan.with(valid -> {
            DataStoreSpec spec = valid.plan().stores().get(name);
            Guarded guarded = spec instanceof DataStoreSpec.Postgres postgres ? guarded(postgres) : null;
            return guarded == null
                    ? client.failed("The plan has no guarded PostgreSQL server for " + name + " at " + site
                            + ". Check both names, and set guard (such as guard: 10s) in the data store.")
                    : client.withStoreOnceAvailable(store -> guard(guarded, store));
        });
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
