package io.headgate.cli.limit;

import io.headgate.cli.AdminOptions;
import io.headgate.cli.CommandError;
import io.headgate.node.status.NodeStatus;
import io.headgate.telemetry.DisplayText;
import io.headgate.telemetry.RowCells;
import io.headgate.telemetry.TextTable;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.Function;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code headgate limit}: shows the rate limits of a running node and the keys that they reject. */
@Command(
        name = "limit",
        description = "Inspect and change rate limits, quotas and concurrency limits.",
        subcommands = {
            LimitCommand.ListLimits.class,
            LimitCommand.Show.class,
            LimitCommand.Top.class,
            LimitKeyCommands.ShowUsage.class,
            LimitExportCommand.class,
            LimitKeyCommands.Reset.class,
            LimitKeyCommands.BanKey.class,
            LimitKeyCommands.Unban.class,
            LimitKeyCommands.ListBans.class,
            LimitSetCommand.class,
            LimitSimulateCommand.class
        },
        mixinStandardHelpOptions = true)
public final class LimitCommand implements Runnable {
    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Override
    public void run() {
        throw new ParameterException(spec.commandLine(), "Missing required subcommand");
    }

    /** Asks a node for its limits. */
    static final class Node {
        @Spec(Spec.Target.MIXEE)
        private CommandSpec spec = CommandSpec.create();

        @Mixin
        private AdminOptions options = new AdminOptions();

        /** Prints {@code text} of all limits. */
        int show(Function<List<RowCells>, String> text) {
            return ask(limits -> print(text.apply(limits)));
        }

        /** Prints {@code text} of the limit of that name and of its plans, which have rows of their own. */
        int show(String name, Function<List<RowCells>, String> text) {
            return ask(limits -> {
                List<RowCells> rows = limits.stream()
                        .filter(limit -> limit.text("name").equals(name)
                                || limit.text("name").startsWith(name + ":"))
                        .toList();
                return rows.isEmpty() ? CommandError.say(spec, unknown(name, limits)) : print(text.apply(rows));
            });
        }

        private static String unknown(String name, List<RowCells> limits) {
            String all = limits.stream().map(limit -> limit.text("name")).collect(Collectors.joining(", "));
            return "unknown limit " + DisplayText.text(name)
                    + (all.isEmpty() ? ": the node has no limits" : " (expected: " + all + ")");
        }

        private int print(String text) {
            PrintWriter out = spec.commandLine().getOut();
            out.print(text);
            out.flush();
            return CommandLine.ExitCode.OK;
        }

        private int ask(ToIntFunction<List<RowCells>> then) {
            return options.client(spec).status(spec, reply -> {
                List<RowCells> limits = new ArrayList<>();
                reply.told(Map.class, status -> {
                    RowCells node = RowCells.of(NodeStatus.RELATION, status);
                    limits.addAll(node.rows("limits"));
                    limits.addAll(node.rows("concurrencyLimits"));
                    limits.addAll(node.rows("quotas"));
                    return "";
                });
                return then.applyAsInt(limits);
            });
        }
    }

    /** The kinds of limits, whose rows have different columns. */
    private enum LimitKind {
        RATE,
        CONCURRENCY,
        QUOTA;

        static LimitKind of(RowCells limit) {
            if (limit.json().containsKey("concurrency")) {
                return CONCURRENCY;
            }
            return limit.json().containsKey("periodEnd") ? QUOTA : RATE;
        }
    }

    /** Joins the texts of a limit and its plans that are not empty. With plans, each is headed by its name. */
    private static String byPlan(List<RowCells> rows, Function<RowCells, String> text) {
        List<String> parts = new ArrayList<>();
        for (RowCells row : rows) {
            String part = text.apply(row);
            if (!part.isEmpty()) {
                parts.add(rows.size() == 1 ? part : row.text("name") + "\n" + part);
            }
        }
        return String.join("\n", parts);
    }

    /** Returns the keys or priorities that are rejected most often; empty if there are none. */
    private static String top(RowCells limit) {
        LimitKind kind = LimitKind.of(limit);
        if (kind == LimitKind.QUOTA && !limit.has("top")) {
            return "this node does not record which keys a quota rejects; see one key with headgate limit usage\n";
        }
        if (kind == LimitKind.RATE || kind == LimitKind.QUOTA) {
            List<RowCells> keys = limit.rows("top");
            return keys.isEmpty() ? "" : TextTable.of(keys).render();
        }
        var table = new TextTable(TextTable.Column.text("PRIORITY"), TextTable.Column.number("REFUSED"));
        limit.counts("refusedByPriority").forEach((priority, refused) -> {
            if (refused > 0) {
                table.row(priority, Long.toString(refused));
            }
        });
        return table.isEmpty() ? "" : table.render();
    }

    /** {@code headgate limit list}. */
    @Command(
            name = "list",
            description = "List a node's limits, with counts of admitted and rejected requests.",
            mixinStandardHelpOptions = true)
    static final class ListLimits implements Callable<Integer> {
        @Mixin
        private Node node = new Node();

        @Override
        public Integer call() {
            return node.show(limits -> limits.isEmpty()
                    ? "no limits\n"
                    : Stream.of(LimitKind.values())
                            .map(kind -> limits.stream()
                                    .filter(limit -> LimitKind.of(limit) == kind)
                                    .toList())
                            .filter(its -> !its.isEmpty())
                            .map(its -> TextTable.of(its).render())
                            .collect(Collectors.joining("\n")));
        }
    }

    /** {@code headgate limit show}. */
    @Command(
            name = "show",
            description = "Show one limit, and the keys or priorities that it rejects most often.",
            mixinStandardHelpOptions = true)
    static final class Show implements Callable<Integer> {
        @Mixin
        private Node node = new Node();

        @Parameters(paramLabel = "LIMIT", description = "Name of the limit.")
        private String name = "";

        @Override
        public Integer call() {
            return node.show(name, rows -> {
                RowCells limit = rows.getFirst();
                String top = byPlan(rows, LimitCommand::top);
                LimitKind kind = LimitKind.of(limit);
                return TextTable.of(rows).render()
                        + (limit.flag("shadow") ? "shadow mode: requests are counted but not rejected\n" : "")
                        + (kind == LimitKind.CONCURRENCY && limit.flag("resting")
                                ? "backing off: endpoints sent Retry-After\n"
                                : "")
                        + byPlan(rows, Show::share)
                        + (top.isEmpty() ? "" : "\n" + top);
            });
        }

        /** Describes the node's share of a global limit; empty for other limits. */
        private static String share(RowCells limit) {
            RowCells share = LimitKind.of(limit) == LimitKind.RATE ? limit.part("share") : null;
            if (share == null) {
                return "";
            }
            List<RowCells> keys = share.rows("keys");
            return "global limit: this node has " + TextTable.decimal(share.decimal("partPercent"), 1)
                    + "% of each key's rate"
                    + (share.count("negotiated") == 0
                            ? "\n"
                            : ", except for negotiated keys (" + share.count("negotiated") + ")\n")
                    + (keys.isEmpty() ? "" : "\n" + TextTable.of(keys).render());
        }
    }

    /** {@code headgate limit top}. */
    @Command(
            name = "top",
            description = "Show the keys or priorities that a limit rejects most often.",
            mixinStandardHelpOptions = true)
    static final class Top implements Callable<Integer> {
        @Mixin
        private Node node = new Node();

        @Parameters(paramLabel = "LIMIT", description = "Name of the limit.")
        private String name = "";

        @Override
        public Integer call() {
            return node.show(name, rows -> {
                String top = byPlan(rows, LimitCommand::top);
                return top.isEmpty() ? "no requests have been rejected\n" : top;
            });
        }
    }
}
