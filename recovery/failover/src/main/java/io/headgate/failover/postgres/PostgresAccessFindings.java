package io.headgate.failover.postgres;

import io.headgate.failover.postgres.HbaComparison.Client;
import io.headgate.failover.postgres.HbaComparison.Difference;
import io.headgate.telemetry.ReadinessFinding.Severity;
import java.util.List;

/** Reports the differences between the {@code pg_hba.conf} files of a primary and a standby. No I/O. */
record PostgresAccessFindings(FindingList findings, PostgresFacts from, PostgresFacts to) {
    private static final int MOST_REPORTED = 10;

    void check() {
        checkSyntax(from);
        checkSyntax(to);
        if (from.access().rules().isEmpty() || to.access().rules().isEmpty()) {
            return; // The facts list the unreadable file, which becomes not-looked-at.
        }
        List<Difference> differences = HbaComparison.of(
                server(from),
                server(to),
                from.access().databases(),
                from.access().logins());
        differences.stream().limit(MOST_REPORTED).forEach(this::report);
        findings.list(
                "access-differs",
                Severity.WARNING,
                "further pg_hba.conf rules of " + from.site() + " have no equivalent at " + to.site(),
                differences.stream()
                        .skip(MOST_REPORTED)
                        .map(difference -> difference.admitting().location())
                        .distinct()
                        .toList(),
                "add an equivalent of each rule to pg_hba.conf at " + to.site());
    }

    private void checkSyntax(PostgresFacts at) {
        findings.list(
                "access-differs",
                Severity.WARNING,
                at.site() + " cannot reload or restart because its pg_hba.conf has invalid lines",
                HbaRule.errors(at.access().rules()),
                "fix the lines for which pg_hba_file_rules shows an error");
    }

    private HbaComparison.Server server(PostgresFacts at) {
        return new HbaComparison.Server(
                HbaRule.of(at.access().rules()).stream()
                        .map(rule -> resolved(resolved(rule, from), to))
                        .toList(),
                at.address(),
                at.isOn("ssl"));
    }

    /** Replaces a server's host name by its address, so that rules which name the peer can be compared. */
    private static HbaRule resolved(HbaRule rule, PostgresFacts server) {
        return new HbaAddress.Named(server.access().host()).contains(rule.address())
                ? rule.withAddress(server.address())
                : rule;
    }

    private void report(Difference difference) {
        HbaRule rule = difference.admitting();
        HbaRule deciding = difference.deciding();
        String decision = deciding == null ? "no rule matches" : describe(deciding);
        String problem = switch (difference.kind()) {
            case REJECTED -> to.site() + " rejects " + describe(difference.client()) + ": " + decision;
            case OTHER_SITE_ONLY ->
                to.site() + " accepts " + login(difference.client()) + " from the network of " + from.site()
                        + ", but not from its own: " + decision;
            case METHOD ->
                to.site() + " requires a different authentication method for " + login(difference.client()) + ": "
                        + decision;
        };
        findings.add(
                "access-differs",
                difference.locksOutApplication() ? Severity.CRITICAL : Severity.WARNING,
                problem + "; the rule at " + from.site() + " is " + describe(rule),
                "in pg_hba.conf at " + to.site() + ", " + advice(difference) + ", then run SELECT pg_reload_conf()",
                from.site(),
                describe(rule),
                to.site(),
                decision);
    }

    private String advice(Difference difference) {
        HbaRule rule = difference.admitting();
        HbaRule deciding = difference.deciding();
        HbaAddress client = difference.client().address();
        return switch (difference.kind()) {
            case METHOD -> "use the method " + rule.authentication() + " for these clients";
            case OTHER_SITE_ONLY -> forStandbySite(rule);
            case REJECTED -> {
                boolean isMoved = rule.address().contains(from.address())
                        && !rule.address().contains(to.address());
                HbaRule needed = rule.address().contains(client) ? rule : rule.withAddress(client);
                if (deciding != null) {
                    yield "remove the reject rule for these clients or accept them in an earlier rule";
                }
                yield isMoved ? forStandbySite(rule) : "add '" + needed.text() + "'";
            }
        };
    }

    private String forStandbySite(HbaRule rule) {
        return "add '" + rule.withAddress(new HbaAddress.Named("NETWORK")).text() + "' for the clients at " + to.site();
    }

    private static String describe(HbaRule rule) {
        return "'" + rule.text() + "' (" + rule.location() + ")";
    }

    private static String describe(Client client) {
        String address = client.address() instanceof HbaAddress.Block block
                ? block.host()
                : client.address().equals(HbaAddress.ALL)
                        ? "other addresses"
                        : client.address().toString();
        return login(client)
                + switch (client.transport()) {
                    case SOCKET -> " on the Unix socket";
                    case PLAIN -> " from " + address + " without TLS";
                    case TLS -> " from " + address + " with TLS";
                    case GSS -> " from " + address + " with GSSAPI encryption";
                };
    }

    private static String login(Client client) {
        return "role " + client.login().name()
                + (client.database().equals(HbaRule.REPLICATION)
                        ? " for replication"
                        : " on database " + client.database());
    }
}
