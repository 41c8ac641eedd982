package io.headgate.fleet.tickets;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * A node's session ticket keys over time. No I/O; thread-safe.
 *
 * <p>Each key belongs to one period of the wall clock. It is generated a period ahead, so that it reaches all nodes
 * before any of them uses it, even if their clocks differ. It protects the tickets of its period, decrypts them for one
 * more, and is then erased.
 */
final class TicketKeySchedule {
    static final Duration PERIOD = Duration.ofHours(1);

    private static final int SECRET_BYTES = 32;

    /** A period has several keys if the node has used its own before it got the fleet's, or the leader has changed. */
    private static final int MAX_KEYS_PER_PERIOD = 3;

    /** The period, whether the fleet has the key, and its secret. Text in another form is a later release's. */
    private static final Pattern ENCODED = Pattern.compile("(\\d{1,12}):(fleet|node):([0-9a-f]{64})");

    private final RandomGenerator random;

    /** The first key of a period protects its tickets. */
    private List<Key> keys = new ArrayList<>();

    private long period;
    private long version;

    private static final class Key {
        final long period;
        final byte[] secret;
        boolean isShared;

        Key(long period, byte[] secret, boolean isShared) {
            this.period = period;
            this.secret = secret;
            this.isShared = isShared;
        }

        boolean isSame(Key other) {
            return period == other.period && Arrays.equals(secret, other.secret);
        }

        String encode() {
            return period + (isShared ? ":fleet:" : ":node:") + HexFormat.of().formatHex(secret);
        }
    }

    /** @param random must be cryptographically strong */
    TicketKeySchedule(RandomGenerator random, Instant now) {
        this.random = random;
        period = periodOf(now);
        settle(keys);
    }

    private static long periodOf(Instant time) {
        return Math.floorDiv(time.getEpochSecond(), PERIOD.toSeconds());
    }

    /** Rotates the keys if another period has begun, which includes a clock that was set back. */
    synchronized void advance(Instant now) {
        if (periodOf(now) != period) {
            period = periodOf(now);
            settle(keys);
        }
    }

    /** Prefers the keys that a leader or a previous process has encoded, and keeps the own ones for decryption. */
    synchronized void adopt(String encoded) {
        List<Key> preferred = new ArrayList<>();
        for (String word : encoded.split(" ", -1)) {
            Matcher key = ENCODED.matcher(word);
            if (key.matches()) {
                preferred.add(new Key(
                        Long.parseLong(key.group(1)),
                        HexFormat.of().parseHex(key.group(3)),
                        key.group(2).equals("fleet")));
            }
        }
        List<Key> all = new ArrayList<>(preferred);
        for (Key own : keys) {
            boolean isUnused = own.period > period && !own.isShared;
            if (!isUnused || preferred.stream().noneMatch(key -> key.period == own.period)) {
                all.add(own);
            }
        }
        settle(all);
    }

    /** Keeps the candidates that are due, erases all other keys, and generates those that are missing. */
    private void settle(List<Key> candidates) {
        List<Key> kept = new ArrayList<>();
        for (Key key : candidates) {
            // A leader whose clock is ahead has entered the next period already.
            boolean isDue = key.period >= period - 1 && key.period <= period + 2;
            if (isDue
                    && count(kept, key.period) < MAX_KEYS_PER_PERIOD
                    && kept.stream().noneMatch(key::isSame)) {
                kept.add(key);
            }
        }
        for (List<Key> before : List.of(keys, candidates)) {
            before.stream().filter(key -> !kept.contains(key)).forEach(key -> Arrays.fill(key.secret, (byte) 0));
        }
        for (long needed = period; needed <= period + 1; needed++) {
            if (count(kept, needed) == 0) {
                byte[] secret = new byte[SECRET_BYTES];
                random.nextBytes(secret);
                kept.add(new Key(needed, secret, /* isShared= */ false));
            }
        }
        kept.sort(Comparator.comparing(key -> key.period != period));
        keys = kept;
        version++;
    }

    private static long count(List<Key> keys, long period) {
        return keys.stream().filter(key -> key.period == period).count();
    }

    /** Makes all keys the fleet's, because this node leads, and returns them encoded. */
    synchronized String share() {
        keys.forEach(key -> key.isShared = true);
        return encode();
    }

    /** Makes all keys the node's own, because it has led but reached too few others. */
    synchronized void unshare() {
        keys.forEach(key -> key.isShared = false);
    }

    /** Returns the keys as one line, which is secret. */
    synchronized String encode() {
        return keys.stream().map(Key::encode).collect(Collectors.joining(" "));
    }

    /** Returns copies of the secrets. The first protects new tickets. */
    synchronized List<byte[]> secrets() {
        return keys.stream().map(key -> key.secret.clone()).toList();
    }

    /** Returns a number that grows whenever the secrets may have changed. */
    synchronized long version() {
        return version;
    }

    /** Returns whether the key that protects new tickets is the fleet's. */
    synchronized boolean isShared() {
        return keys.getFirst().isShared;
    }

    /** Returns the start of the period whose key protects new tickets. */
    synchronized Instant rotatedAt() {
        return Instant.EPOCH.plus(PERIOD.multipliedBy(period));
    }
}
