package io.headgate.failover.postgres;

import io.headgate.failover.ActionResult;
import io.headgate.failover.DataStoreException;
import io.headgate.failover.DataStoreException.Kind;
import io.headgate.failover.DataStoreSpec;
import io.headgate.failover.PostgresLogin;
import io.headgate.failover.ReplicationPosition;
import io.headgate.failover.ReplicationStatus;
import io.headgate.failover.ReplicationStatus.Role;
import io.headgate.failover.Waits;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/**
 * The servers of one data store, and SQL access to them. Stateless; each call opens its own connection.
 *
 * @param nodes every site's server, then the additional standbys
 */
public record PostgresCluster(List<PostgresNode> nodes, PostgresLogin login) {
    public static final Duration QUERY_TIMEOUT = Duration.ofSeconds(30);

    /** A checkpoint writes all dirty buffers. */
    static final Duration CHECKPOINT_TIMEOUT = Duration.ofMinutes(10);

    /** A standby reconnects every five seconds by default. */
    private static final Duration CONNECT_TO_UPSTREAM = Duration.ofSeconds(30);

    /** A receiver that its upstream server rejects exits at once, so one that lasts this long was accepted. */
    private static final Duration STABLE = Duration.ofMillis(200);

    public PostgresCluster {
        nodes = List.copyOf(nodes);
    }

    static PostgresCluster of(DataStoreSpec.Postgres spec) {
        List<PostgresNode> nodes = new ArrayList<>();
        spec.servers().forEach((site, server) -> nodes.add(new PostgresNode(site, server)));
        spec.standbys()
                .forEach(standby -> nodes.add(new PostgresNode(standby.name(), standby.site(), standby.server())));
        return new PostgresCluster(nodes, spec.login());
    }

    PostgresNode node(String name) {
        return nodes.stream()
                .filter(node -> node.name().equals(name))
                .findFirst()
                .orElseThrow(() -> DataStoreSpec.unknown(
                        name, nodes.stream().map(PostgresNode::name).toList()));
    }

    List<PostgresNode> others(PostgresNode node) {
        return nodes.stream().filter(other -> !other.name().equals(node.name())).toList();
    }

    PostgresConnection open(PostgresNode node) {
        return open(node, QUERY_TIMEOUT);
    }

    PostgresConnection open(PostgresNode node, Duration timeout) {
        return PostgresConnection.open(node.name(), node.server(), login, login.database(), timeout);
    }

    public <T> T query(PostgresNode node, Function<PostgresConnection, T> query) {
        try (PostgresConnection session = open(node)) {
            return query.apply(session);
        }
    }

    /**
     * Queries servers concurrently, so that several unreachable ones cost one connection timeout.
     *
     * @return the results of those that answer, in the order of {@code some}
     */
    <T> SequencedMap<PostgresNode, T> queryEach(List<PostgresNode> some, Function<PostgresConnection, T> query) {
        var results = new ConcurrentHashMap<PostgresNode, T>();
        Waits.concurrently(QUERY_TIMEOUT, some, node -> results.put(node, query(node, query)));
        var ordered = new LinkedHashMap<PostgresNode, T>();
        for (PostgresNode node : some) {
            T result = results.get(node);
            if (result != null) {
                ordered.put(node, result);
            }
        }
        return ordered;
    }

    public PostgresStatus status(PostgresNode node) {
        return query(node, PostgresStatus::read);
    }

    /** Returns empty if the server does not answer. */
    public Optional<PostgresStatus> tryStatus(PostgresNode node) {
        try {
            return Optional.of(status(node));
        } catch (DataStoreException _) {
            return Optional.empty();
        }
    }

    boolean isPrimary(PostgresNode node) {
        return tryStatus(node).filter(status -> !status.isStandby()).isPresent();
    }

    /** Returns the first of these servers that answers as a primary. */
    Optional<Map.Entry<PostgresNode, PostgresStatus>> primary(List<PostgresNode> some) {
        return queryEach(some, PostgresStatus::read).entrySet().stream()
                .filter(each -> !each.getValue().isStandby())
                .findFirst();
    }

    /** Returns a server's role and position, with the lag if it is a standby and the primary answers. */
    ReplicationStatus standing(PostgresNode node) {
        Optional<PostgresStatus> status = tryStatus(node);
        if (status.isEmpty()) {
            return standingAlone(node);
        }
        PostgresStatus primary = status.get().isStandby()
                ? primary(others(node)).map(Map.Entry::getValue).orElse(null)
                : null;
        return status.get().standing(node.name(), primary);
    }

    /** As {@link #standing}, without the lag and so without waiting for other servers. */
    ReplicationStatus standingAlone(PostgresNode node) {
        String reason;
        try {
            return status(node).standing(node.name(), /* primary= */ null);
        } catch (DataStoreException e) {
            reason = String.valueOf(e.getMessage());
        }
        try {
            // Only its machine can tell whether a server has stopped or is cut off.
            PostgresControl control = node.server().hasShell() ? node.look() : null;
            if (control != null && control.isThere() && !control.isRunning()) {
                return new ReplicationStatus(
                        node.name(),
                        control.hasSignal() ? Role.FENCED : Role.DOWN,
                        control.isClean() ? control.end().position() : null,
                        /* lag= */ null,
                        control.end().timeline(),
                        node.name() + " is stopped (cluster state: " + control.state() + ")");
            }
        } catch (DataStoreException e) {
            reason += "; " + e.getMessage();
        }
        return ReplicationStatus.unreachable(node.name(), reason);
    }

    /** Returns whether a standby is streaming a primary's timeline now. */
    public boolean isStreaming(PostgresNode node, PostgresNode primary) {
        try (PostgresConnection session = open(node)) {
            PostgresStatus.Receiver first = PostgresStatus.read(session).receiver();
            if (first == null || !first.streamsFrom(status(primary).position())) {
                return false;
            }
            Waits.pause(STABLE);
            PostgresStatus.Receiver second = PostgresStatus.read(session).receiver();
            return second != null && second.pid() == first.pid();
        } catch (DataStoreException _) {
            return false;
        }
    }

    /** Gives a standby time to connect, and returns whether it then streams the primary's timeline. */
    boolean awaitStreaming(PostgresNode node, PostgresNode primary) {
        return Waits.until(CONNECT_TO_UPSTREAM, () -> isStreaming(node, primary));
    }

    /** Waits until a standby has replayed the WAL up to a position. */
    public ActionResult awaitReplay(PostgresNode node, ReplicationPosition position, Duration timeout) {
        WalPosition wanted = WalPosition.of(position);
        try (PostgresConnection session = open(node, CHECKPOINT_TIMEOUT)) {
            boolean wasThere = hasReplayed(session, wanted);
            boolean isThere = wasThere || Waits.until(timeout, () -> hasReplayed(session, wanted));
            WalPosition now = PostgresStatus.read(session).position();
            if (!isThere) {
                throw new DataStoreException(
                        Kind.TIME,
                        node.name() + " did not catch up within " + timeout.toSeconds() + " s: it is at "
                                + now.position() + ", " + Math.max(0, wanted.lsn() - now.lsn()) + " bytes behind "
                                + position);
            }
            var evidence = new LinkedHashMap<String, String>();
            evidence.put("replayed", WalPosition.shown(now.lsn()));
            evidence.put("timeline", String.valueOf(now.timeline()));
            evidence.put("wanted", position.text());
            return new ActionResult(
                    wasThere,
                    now.position(),
                    node.name() + " has replayed the WAL up to " + WalPosition.shown(wanted.lsn()),
                    evidence);
        }
    }

    /**
     * Positions on different timelines are not comparable. A standby's timeline can be out of date until its next
     * restartpoint, which is worth its cost only when the position fits.
     */
    private static boolean hasReplayed(PostgresConnection session, WalPosition wanted) {
        WalPosition now = PostgresStatus.read(session).position();
        if (now.lsn() < wanted.lsn()) {
            return false;
        }
        if (now.timeline() < wanted.timeline()) {
            session.run("CHECKPOINT");
            return PostgresStatus.read(session).timeline() >= wanted.timeline();
        }
        return true;
    }
}
