package io.headgate.fleet.secrets;

import static java.util.Map.entry;

import io.headgate.balance.CookieSecret;
import io.headgate.telemetry.EventLog;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HexFormat;
import java.util.List;
import java.util.SequencedMap;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The secrets that the nodes of a fleet share, and the state of their rotation. One secret is active: it signs session
 * persistence cookies, and the key that encrypts messages between nodes is derived from it. Immutable; the time and all
 * other inputs are arguments.
 *
 * <h2>Rotation</h2>
 *
 * <p>Nodes learn of a change at different times, and some may be cut off from the store. If a node used a secret that a
 * peer does not know, the peer would reject its messages and its cookies. A rotation therefore has three phases:
 *
 * <ol>
 *   <li>The {@code next} secret is published. Each node accepts it once it has read it, but no node uses it yet.
 *   <li>It becomes active when all nodes accept it: those that report to the store, and those that any of them still
 *       reaches by gossip. A node without the store switches at the first message that is encrypted with it.
 *   <li>The previous secret becomes {@code old}. It is accepted until its cookies have expired, and is then removed.
 * </ol>
 *
 * <pre>
 *   used 1              used 1, next 2              used 2, old 1              used 2
 *   ------- begin ------> ------ all accept 2 ------> -------- expiry -------->
 * </pre>
 *
 * <p>A fixed schedule would need no reports, but would break sessions whenever a node is late.
 *
 * @param next the pending secret, which is accepted but not yet used; null if there is none
 * @param old the previous secrets that are still accepted, newest first
 */
public record FleetSecrets(Secret used, @Nullable Next next, List<Old> old) {
    /** The maximum number of old secrets. Each costs one more verification of every foreign cookie. */
    public static final int MAX_OLD = 3;

    /**
     * One fleet secret.
     *
     * @param number 1 for a store's first secret, then consecutive; operators see this, never {@code hex}
     * @param hex 32 bytes in hexadecimal
     * @param time when it was generated, in ISO 8601; empty for the first
     * @param author the author of the rotation, as {@code user@machine}; empty for the first
     */
    public record Secret(long number, String hex, String time, String author) {
        public Secret {
            HexFormat.of().parseHex(hex);
        }

        public byte[] bytes() {
            return HexFormat.of().parseHex(hex);
        }

        @Override
        public String toString() {
            return "secret " + number;
        }
    }

    /**
     * The pending secret, which becomes active once every node accepts it.
     *
     * @param keepSeconds how long the previous secret is accepted after that
     */
    public record Next(Secret secret, long keepSeconds) {}

    /**
     * A previously active secret.
     *
     * @param until its expiry
     */
    public record Old(Secret secret, Instant until) {}

    /**
     * The state of a node's secrets, as published in its report.
     *
     * @param uses the number of the active secret
     * @param accepts the numbers of all accepted secrets, including the active one
     * @param hears its {@link AwaitedPeers}, while a secret is pending; otherwise null
     */
    public record Known(
            long uses, List<Long> accepts, @Nullable List<String> hears) {
        public Known {
            accepts = List.copyOf(accepts);
            hears = hears == null ? null : List.copyOf(hears);
        }

        /** Describes the state, as in {@code secret 2 is active, 1 accepted}. */
        public String words() {
            String others = accepts.stream()
                    .filter(number -> number != uses)
                    .map(String::valueOf)
                    .collect(Collectors.joining(" and "));
            return "secret " + uses + " is active" + (others.isEmpty() ? "" : ", " + others + " accepted");
        }

        public boolean areSameSecrets(Known other) {
            return uses == other.uses && accepts.equals(other.accepts);
        }
    }

    /** A node that takes part in a rotation, as its latest report describes it. */
    public interface Holder {
        /** The node's name. */
        String node();

        /** The secrets that the node uses and accepts; null if its report does not list them. */
        @Nullable
        Known secrets();
    }

    public FleetSecrets {
        old = List.copyOf(old);
    }

    /** Returns the state before any rotation. */
    public static FleetSecrets first(String hex) {
        return new FleetSecrets(new Secret(1, hex, "", ""), null, List.of());
    }

    /**
     * Combines the two stored forms: the active secret, which every release reads, and the rotation state.
     *
     * @param hex the active secret
     * @param recorded the rotation state; null if there has been no rotation
     */
    public static FleetSecrets of(String hex, @Nullable FleetSecrets recorded) {
        if (recorded == null) {
            return first(hex);
        }
        if (recorded.used.hex.equals(hex)) {
            return recorded;
        }
        for (int i = 0; i < recorded.old.size(); i++) {
            Secret before = recorded.old.get(i).secret;
            if (before.hex.equals(hex)) {
                // A rotation was interrupted before it wrote the active secret.
                return new FleetSecrets(before, null, recorded.old.subList(i + 1, recorded.old.size()));
            }
        }
        // An operator has replaced the secret manually.
        return new FleetSecrets(new Secret(recorded.newest() + 1, hex, "", ""), null, List.of());
    }

    private Stream<Secret> all() {
        return Stream.concat(
                Stream.concat(Stream.of(used), Stream.ofNullable(next).map(Next::secret)),
                old.stream().map(Old::secret));
    }

    /** Returns the highest secret number. */
    public long newest() {
        return all().mapToLong(Secret::number).max().orElseThrow();
    }

    /**
     * Begins a rotation by adding a pending secret.
     *
     * @param keep how long the current secret is accepted after the new one becomes active
     */
    public FleetSecrets begin(String hex, String time, String author, Duration keep) {
        if (next != null) {
            throw new IllegalStateException(
                    "a rotation to " + next.secret + " is already in progress. Wait for it to finish.");
        }
        return new FleetSecrets(used, new Next(new Secret(newest() + 1, hex, time, author), keep.toSeconds()), old);
    }

    /** Activates a new secret immediately, and revokes all others. */
    public FleetSecrets replace(String hex, String time, String author) {
        return new FleetSecrets(new Secret(newest() + 1, hex, time, author), null, List.of());
    }

    /** Activates the pending secret, if there is one. */
    public FleetSecrets useNext(Instant now) {
        if (next == null) {
            return this;
        }
        List<Old> before = new ArrayList<>();
        // Rounded up to a whole second, for display.
        Instant begun = now.plusNanos(999_999_999).truncatedTo(ChronoUnit.SECONDS);
        before.add(new Old(used, begun.plusSeconds(next.keepSeconds)));
        before.addAll(old);
        return new FleetSecrets(next.secret, null, before).at(now);
    }

    /** Returns the state without the secrets that have expired. */
    public FleetSecrets at(Instant now) {
        List<Old> left = old.stream().filter(each -> now.isBefore(each.until)).toList();
        return left.size() == old.size() ? this : new FleetSecrets(used, next, left);
    }

    /**
     * Returns the audit record for the newest secret.
     *
     * @param before the state before the rotation
     * @param revision the latest configuration revision
     */
    SecretRotation rotation(FleetSecrets before, long revision) {
        Secret generated = next == null ? used : next.secret;
        return new SecretRotation(
                generated.number,
                revision,
                generated.time,
                generated.author,
                "rotated the nodes' secret"
                        + (next == null ? " immediately; " + before.used + " is no longer accepted" : ""));
    }

    /** The nodes that must still accept the next secret before it is used; empty if there is no next secret. */
    public SortedSet<String> missing(Collection<? extends Holder> nodes) {
        SortedSet<String> missing = new TreeSet<>();
        if (next == null) {
            return missing;
        }
        Set<String> accepting = new TreeSet<>();
        for (Holder node : nodes) {
            Known known = node.secrets();
            missing.add(node.node());
            if (known != null && known.accepts.contains(next.secret.number)) {
                accepting.add(node.node());
                missing.addAll(known.hears == null ? List.of() : known.hears);
            }
        }
        missing.removeAll(accepting);
        return missing;
    }

    /** Drops expired secrets, and switches to the next secret once all nodes accept it. */
    FleetSecrets step(Collection<? extends Holder> nodes, Instant now) {
        FleetSecrets left = at(now);
        return next != null && missing(nodes).isEmpty() ? left.useNext(now) : left;
    }

    /**
     * Returns the state for this node's report.
     *
     * @param heard this node's {@link AwaitedPeers}
     */
    public Known known(Collection<String> heard) {
        return new Known(
                used.number,
                all().map(Secret::number).sorted().toList(),
                next == null ? null : heard.stream().sorted().toList());
    }

    /** Returns the secrets that verify cookies. The first one also signs them. */
    public List<CookieSecret> forCookies() {
        List<CookieSecret> secrets = new ArrayList<>();
        secrets.add(CookieSecret.lasting(used.bytes()));
        if (next != null) {
            secrets.add(CookieSecret.lasting(next.secret.bytes()));
        }
        old.forEach(each -> secrets.add(new CookieSecret(each.secret.bytes(), each.until.getEpochSecond())));
        return List.copyOf(secrets);
    }

    /** Returns the numbers of the active and accepted secrets as event fields. */
    public SequencedMap<String, Object> fields() {
        String accepted =
                all().map(Secret::number).sorted().map(String::valueOf).collect(Collectors.joining(","));
        return EventLog.fields(entry("used", used.number), entry("accepted", accepted));
    }

    /** Describes the state, as in {@code secret 2 is active, 1 accepted until 2026-12-21T10:00:00Z}. */
    public String summary() {
        return used + " is active" + (next == null ? "" : ", " + next.secret.number + " accepted and pending")
                + old.stream()
                        .map(each -> ", " + each.secret.number + " accepted until " + each.until)
                        .collect(Collectors.joining());
    }
}
