package io.headgate.failover.postgres;

import io.headgate.failover.postgres.HbaAddress.Block;
import io.headgate.failover.postgres.HbaAddress.Named;
import io.headgate.failover.postgres.HbaRule.Login;
import io.headgate.failover.postgres.HbaRule.Transport;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the clients that a primary's {@code pg_hba.conf} admits and a standby's does not. No I/O; confined to one
 * thread.
 *
 * <p>The first matching rule decides, so comparing lines is not enough. Instead, both files are evaluated for each
 * existing role and database, each transport, and the addresses at the edges of every rule. No decision changes between
 * two edges, so these addresses represent all others.
 *
 * <p>Equal files are not always right, and different files are not always wrong, because applications fail over too:
 *
 * <ul>
 *   <li>A client at the primary's site is replaced by one at the standby's site. The standby must admit some address
 *       there. Which one is unknown, because sites need not number their hosts alike.
 *   <li>Replication from the standby is replaced by replication from the old primary.
 *   <li>Every other client keeps its address.
 * </ul>
 *
 * <p>An address belongs to a site if its rule covers that site's server and not the other one, or else by the guess of
 * {@link Block#isAtSiteOf}. A difference that depends on that guess or on a host name is never definite.
 */
final class HbaComparison {
    /** A role that {@code sameuser} and {@code samerole} never match. */
    private static final Login UNRELATED = new Login("", Set.of(), false, false);

    private final Server primary;
    private final Server standby;
    private final SequencedSet<HbaAddress> addresses = new LinkedHashSet<>();
    private final Map<List<?>, Difference> differences = new LinkedHashMap<>();

    /**
     * One side of the comparison.
     *
     * @param address the server's own address
     * @param hasTls whether {@code ssl} is on
     */
    record Server(List<HbaRule> rules, HbaAddress address, boolean hasTls) {
        Server {
            rules = List.copyOf(rules);
        }

        private Server forLogin(String database, Login login) {
            return new Server(
                    rules.stream().filter(rule -> rule.matches(database, login)).toList(), address, hasTls);
        }

        private Optional<HbaRule> firstMatch(Transport transport, HbaAddress client) {
            return rules.stream()
                    .filter(rule -> rule.matches(transport, client))
                    .findFirst();
        }

        private Optional<HbaRule> admitting(Transport transport, HbaAddress client) {
            return firstMatch(transport, client).filter(HbaRule::admits);
        }
    }

    /** A connection attempt. The database may be {@link HbaRule#REPLICATION}. */
    record Client(Transport transport, String database, Login login, HbaAddress address) {}

    enum Kind {
        /** The standby rejects the client. */
        REJECTED,
        /** The standby admits the client at the primary's site, but no such client at its own site. */
        OTHER_SITE_ONLY,
        /** The standby requires another authentication method. */
        METHOD
    }

    /**
     * A rule of the primary that has no equivalent at the standby.
     *
     * @param client an example of the affected clients
     * @param deciding the standby's first matching rule; null if none matches
     * @param locksOutApplication whether an application role is definitely unable to connect
     */
    record Difference(
            Kind kind,
            Client client,
            HbaRule admitting,
            @Nullable HbaRule deciding,
            boolean locksOutApplication) {}

    private HbaComparison(Server primary, Server standby) {
        this.primary = primary;
        this.standby = standby;
        Stream.concat(
                        Stream.of(standby.address(), primary.address()),
                        allRules().map(HbaRule::address))
                .forEach(address -> {
                    if (address instanceof Block block) {
                        addresses.addAll(block.edges());
                    } else if (!address.equals(HbaAddress.SOCKET)) {
                        addresses.add(address);
                    }
                });
    }

    /** Returns one difference per kind and pair of rules, those that lock out an application first. */
    static List<Difference> of(Server primary, Server standby, List<String> databases, List<Login> logins) {
        var comparison = new HbaComparison(primary, standby);
        comparison.compare(databases, logins);
        return comparison.differences.values().stream()
                .sorted(Comparator.comparing(difference -> !difference.locksOutApplication()))
                .toList();
    }

    private Stream<HbaRule> allRules() {
        return Stream.concat(primary.rules().stream(), standby.rules().stream());
    }

    /** Evaluates one of each group of databases, and of logins, that the rules treat alike: there may be thousands. */
    private void compare(List<String> databases, List<Login> logins) {
        Map<List<Boolean>, List<String>> alike = databases.stream()
                .collect(Collectors.groupingBy(
                        database -> allRules()
                                .map(rule -> rule.matchesDatabase(database, UNRELATED))
                                .toList(),
                        LinkedHashMap::new,
                        Collectors.toList()));
        var evaluated = new LinkedHashSet<List<?>>();
        for (Login login : logins) {
            var examples = new ArrayList<String>();
            databases.stream().filter(login.groups()::contains).forEach(examples::add);
            alike.values()
                    .forEach(group -> group.stream()
                            .filter(database -> !login.groups().contains(database))
                            .limit(1)
                            .forEach(examples::add));
            if (login.replicates()) {
                examples.add(HbaRule.REPLICATION);
            }
            for (String database : examples) {
                var rules = new LoginRules(
                        database, login, primary.forLogin(database, login), standby.forLogin(database, login));
                if (evaluated.add(List.of(rules.from, rules.to, login.isApplication(), rules.isReplication()))) {
                    rules.compare();
                }
            }
        }
    }

    /** Returns whether {@code rule} covers {@code client} as part of the site of {@code server}. */
    private static boolean isAtSite(HbaAddress client, HbaRule rule, Server server, Server other) {
        return client instanceof Block address
                && server.address() instanceof Block own
                && other.address() instanceof Block remote
                && !own.isLoopback()
                && !remote.isLoopback()
                && address.commonPrefix(own) > Math.max(own.commonPrefix(remote), address.commonPrefix(remote))
                && (rule.address().contains(own) || address.isAtSiteOf(own, remote));
    }

    private static boolean isOnlyForSite(HbaAddress client, HbaRule rule, Server server, Server other) {
        return isAtSite(client, rule, server, other) && !rule.address().contains(other.address());
    }

    private static boolean isLoopback(HbaAddress address) {
        return address instanceof Block block && block.isLoopback();
    }

    private static boolean isSingleHost(HbaRule rule) {
        return rule.address() instanceof Block block && block.isSingleHost();
    }

    private static boolean authenticatesAlike(Optional<HbaRule> candidate, HbaRule rule) {
        return candidate
                .filter(other -> other.authentication().equals(rule.authentication()))
                .isPresent();
    }

    /** The rules of both servers that match one database and role. */
    private final class LoginRules {
        private final String database;
        private final Login login;
        private final Server from;
        private final Server to;

        LoginRules(String database, Login login, Server from, Server to) {
            this.database = database;
            this.login = login;
            this.from = from;
            this.to = to;
        }

        boolean isReplication() {
            return database.equals(HbaRule.REPLICATION);
        }

        void compare() {
            compare(Transport.SOCKET, HbaAddress.SOCKET);
            boolean hasGss = from.rules().stream().anyMatch(rule -> rule.type().equals("hostgssenc"));
            for (HbaAddress address : addresses) {
                // A standby without TLS has a finding of its own.
                if (from.hasTls() && to.hasTls()) {
                    compare(Transport.TLS, address);
                }
                compare(Transport.PLAIN, address);
                if (hasGss) {
                    compare(Transport.GSS, address);
                }
            }
        }

        private void compare(Transport transport, HbaAddress address) {
            from.admitting(transport, address).ifPresent(rule -> {
                var client = new Client(transport, database, login, address);
                if (isOnlyForSite(address, rule, from, to)) {
                    compareMoved(client, rule);
                } else if (isOnlyForSite(address, rule, to, from)) {
                    comparePeer(client, rule);
                } else {
                    compareUnmoved(client, rule);
                }
            });
        }

        /** Compares a client at the primary's site with the clients that could replace it at the standby's site. */
        private void compareMoved(Client client, HbaRule rule) {
            Optional<HbaRule> unmoved = to.admitting(client.transport(), client.address());
            if (isReplication() && authenticatesAlike(unmoved, rule)) {
                return;
            }
            List<HbaRule> replacements = atStandbySite(client.transport(), rule);
            if (replacements.stream().anyMatch(other -> authenticatesAlike(Optional.of(other), rule))) {
                return;
            }
            if (!replacements.isEmpty()) {
                add(new Difference(Kind.METHOD, client, rule, replacements.getFirst(), false));
                return;
            }
            boolean isDefinite = admittedElsewhere(client.transport()).findAny().isEmpty()
                    && (!to.hasTls() || atStandbySite(Transport.TLS, rule).isEmpty())
                    && (unmoved.isEmpty() || rule.address().contains(from.address()));
            addLockout(unmoved.isPresent() ? Kind.OTHER_SITE_ONLY : Kind.REJECTED, client, rule, isDefinite);
        }

        /** Compares a client at the standby's site, which may be the standby itself. */
        private void comparePeer(Client client, HbaRule rule) {
            boolean coversStandby = rule.address().contains(to.address());
            if (coversStandby && isReplication()) {
                compareUnmoved(new Client(client.transport(), database, login, from.address()), rule);
                return;
            }
            boolean mayBeStandby = coversStandby && (isSingleHost(rule) || !login.isApplication());
            if (!mayBeStandby || !authenticatesAlike(to.admitting(client.transport(), from.address()), rule)) {
                compareUnmoved(client, rule);
            }
        }

        private void compareUnmoved(Client client, HbaRule rule) {
            Optional<HbaRule> admitting = to.admitting(client.transport(), client.address());
            if (admitting.isEmpty()) {
                addLockout(Kind.REJECTED, client, rule, isDefinitelyRejected(client, rule));
            } else if (!authenticatesAlike(admitting, rule)) {
                add(new Difference(Kind.METHOD, client, rule, admitting.orElseThrow(), false));
            }
        }

        private boolean isDefinitelyRejected(Client client, HbaRule rule) {
            Transport transport = client.transport();
            HbaAddress address = client.address();
            // Default files have rules for the socket and for loopback whether or not any application uses them.
            boolean isLocal = transport == Transport.SOCKET || (isLoopback(address) && !address.equals(to.address()));
            boolean mayUseTls =
                    to.hasTls() && to.admitting(Transport.TLS, address).isPresent();
            if (isLocal || mayUseTls) {
                return false;
            }
            // Unlike a final catch-all, a reject rule for a specific network is meant for this client.
            if (to.firstMatch(transport, address)
                    .filter(reject -> reject.address() instanceof Block block && block.length() > 0)
                    .isPresent()) {
                return true;
            }
            boolean isOnlyNarrower = rule.address().contains(from.address())
                    && !atStandbySite(transport, rule).isEmpty();
            boolean mayBeReplaced = admittedElsewhere(transport)
                    .anyMatch(other -> other instanceof Named
                            || from.admitting(transport, other).isEmpty());
            boolean mayHaveAnyAddress = address instanceof Named
                    && addresses.stream()
                            .anyMatch(other -> !isLoopback(other)
                                    && to.admitting(transport, other).isPresent());
            return !(isOnlyNarrower || mayBeReplaced || mayHaveAnyAddress);
        }

        /** Returns the standby's rules that admit, at its own site, clients like those of the primary's rule. */
        private List<HbaRule> atStandbySite(Transport transport, HbaRule rule) {
            return addresses.stream()
                    // A rule for the standby's own address does not replace one for a network.
                    .filter(address -> isSingleHost(rule) || !address.equals(to.address()))
                    .flatMap(address -> to.admitting(transport, address).stream()
                            .filter(other ->
                                    other.address().equals(HbaAddress.SAME_NET) || isAtSite(address, other, to, from)))
                    .toList();
        }

        /** Returns the addresses that the standby admits and that belong to neither site, as far as is known. */
        private Stream<HbaAddress> admittedElsewhere(Transport transport) {
            return addresses.stream()
                    .filter(address -> to.admitting(transport, address)
                            .filter(rule -> !isLoopback(address)
                                    && !isAtSite(address, rule, from, to)
                                    && !isAtSite(address, rule, to, from))
                            .isPresent());
        }

        private void addLockout(Kind kind, Client client, HbaRule rule, boolean isDefinite) {
            HbaRule deciding =
                    to.firstMatch(client.transport(), client.address()).orElse(null);
            add(new Difference(kind, client, rule, deciding, isDefinite && login.isApplication()));
        }

        private void add(Difference difference) {
            differences.merge(
                    List.of(difference.kind(), difference.admitting(), Optional.ofNullable(difference.deciding())),
                    difference,
                    (known, next) -> next.locksOutApplication() && !known.locksOutApplication() ? next : known);
        }
    }
}
