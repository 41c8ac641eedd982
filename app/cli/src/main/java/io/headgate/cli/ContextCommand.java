package io.headgate.cli;

import io.headgate.configuration.error.ConfigRejectedException;
import io.headgate.telemetry.TextTable;
import io.headgate.telemetry.TextTable.Column;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code headgate context}: selects the store that commands use by default. */
@Command(
        name = "context",
        description = "List the stores in your contexts file, or select the default one.",
        subcommands = ContextCommand.Use.class,
        mixinStandardHelpOptions = true)
public final class ContextCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec = CommandSpec.create();

    /** Reads the current user's store contexts. */
    public static StoreContexts own() {
        return StoreContexts.read(StoreContexts.place(System.getenv(), System.getProperty("user.home", "")));
    }

    @Override
    public Integer call() {
        try {
            StoreContexts contexts = own();
            var table = new TextTable(Column.text("NAME"), Column.text("ENDPOINTS"));
            var shown = new TreeMap<String, String>();
            contexts.stores().forEach((name, store) -> shown.put(name, store.toString()));
            contexts.unusable().forEach((name, wrong) -> shown.put(name, "invalid: " + wrong.getFirst()));
            shown.forEach(
                    (name, where) -> table.row(name.equals(contexts.current()) ? name + ", in use" : name, where));
            PrintWriter out = spec.commandLine().getOut();
            out.print(table.isEmpty() ? "no contexts in " + contexts.file() + "\n" : table.render());
            out.flush();
            return CommandLine.ExitCode.OK;
        } catch (ConfigRejectedException refused) {
            return CommandError.say(spec, refused.reasons().toArray(String[]::new));
        }
    }

    /** {@code headgate context use}. */
    @Command(
            name = "use",
            description = "Make this store the default for all commands.",
            mixinStandardHelpOptions = true)
    static final class Use implements Callable<Integer> {
        @Spec
        private CommandSpec spec = CommandSpec.create();

        @Parameters(index = "0", paramLabel = "NAME", description = "A name that headgate context lists.")
        private String name = "";

        @Override
        public Integer call() {
            try {
                own().use(name);
                return CommandLine.ExitCode.OK;
            } catch (ConfigRejectedException refused) {
                return CommandError.say(spec, refused.reasons().toArray(String[]::new));
            } catch (IOException e) {
                return CommandError.say(spec, e);
            }
        }
    }
}
