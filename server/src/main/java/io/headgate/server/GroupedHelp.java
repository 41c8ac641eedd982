package io.headgate.server;

import io.headgate.cli.AdminOptions;
import io.headgate.cli.StoreClientOptions;
import java.lang.reflect.Field;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import picocli.CommandLine.Help;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** The layout of {@code --help}: commands grouped by task, and connection options in a section of their own. */
final class GroupedHelp extends Help {
    private static final Set<Class<?>> CONNECTION_MIXINS = Set.of(AdminOptions.class, StoreClientOptions.class);

    /** {@code MainTest} checks that this lists every command, and that the help fits a terminal of 80 by 24. */
    private static final String COMMANDS = """
            Get started:
              run, check               Serve a configuration file; validate one
              import                   Translate an nginx, HAProxy or Caddy configuration
              status, tail, explain    Show a node's status, live requests, a URL's route
              demo                     Watch a site fail and recover, on this machine
            Configure a cluster:
              apply, diff, get, wait   Change, compare, print or wait for the configuration
              history, why, rollback   List, explain or undo changes
              rollout                  Follow, pause, promote or abort a staged change
              cluster, nodes, context  Create a cluster; list its nodes; select one
              certs, token, secret     Manage certificates, admin tokens, the nodes' secret
            Manage traffic and data:
              dns, dnssec, limit, l4   Inspect DNS, zone keys, limits, kernel forwarding
              cache, scale, delivery   Purge the cache; manage autoscaling, event delivery
              store, sql               Run or query the etcd-compatible store; run SQL
            Upgrade and fail over:
              handover                 Replace a running process without downtime
              drain, undrain           Move clients off a site or an endpoint, and back
              drill, canary            Rehearse and run failovers; measure RTO and RPO
              coordination             List how each operation behaves in a partition
            More: help COMMAND, version, completion
            """;

    GroupedHelp(CommandSpec command, ColorScheme colors) {
        super(command, colors);
    }

    private boolean isRoot() {
        return commandSpec().parent() == null;
    }

    @Override
    public String commandListHeading(Object... parameters) {
        return isRoot() ? "" : super.commandListHeading(parameters);
    }

    @Override
    public String commandList() {
        return isRoot() ? COMMANDS : super.commandList();
    }

    @Override
    public String optionList() {
        if (isRoot()) {
            return "";
        }
        Map<Boolean, List<OptionSpec>> connects = commandSpec().options().stream()
                .filter(option -> !option.hidden() && option.group() == null)
                .collect(Collectors.partitioningBy(GroupedHelp::isConnectionOption));
        List<OptionSpec> connection = connects.getOrDefault(true, List.of());
        return optionListExcludingGroups(connects.getOrDefault(false, List.of()))
                + optionListGroupSections()
                + (connection.isEmpty()
                        ? ""
                        : createHeading("Connection options:%n") + optionListExcludingGroups(connection));
    }

    private static boolean isConnectionOption(OptionSpec option) {
        return option.userObject() instanceof Field field
                && CONNECTION_MIXINS.contains(field.getDeclaringClass())
                && !option.longestName().equals("--output");
    }
}
