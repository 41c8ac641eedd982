package io.headgate.ratelimit.control;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.headgate.base.Attempt;
import io.headgate.base.Json;
import io.headgate.limit.SecretHash;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * The manual bans of all limits, and the recent lifts of automatic bans. Stored as one JSON document, so that a change
 * is atomic. Times are wall-clock milliseconds.
 *
 * @param secret hashes the keys of manual bans, in hexadecimal; empty until a node has generated it
 * @param lifts oldest first
 */
record BanOrders(int format, String secret, List<Ban> bans, List<Lift> lifts) {
    private static final int FORMAT = 1;

    /** With {@link #MAX_LIFT_HASHES}, keeps the document well below the size of a request to the store. */
    static final int MAX_BANS = 1_000;

    /** Beyond this, the oldest lifts are dropped. Only nodes that missed them or reconnect would need them. */
    private static final int MAX_LIFT_HASHES = 2_000;

    static final BanOrders NONE = new BanOrders(FORMAT, "", List.of(), List.of());

    /**
     * A manual ban.
     *
     * @param hash the key's hash under the secret, in hexadecimal
     * @param label the truncated key
     */
    record Ban(String limit, String hash, String label, long untilMillis) {
        String id() {
            return KeyLabels.banId(hash);
        }
    }

    /** Voids the automatic bans of a key that began before {@code atMillis}. They all end by {@code untilMillis}. */
    record Lift(String limit, KeyHashes key, long atMillis, long untilMillis) {}

    BanOrders {
        bans = List.copyOf(bans);
        lifts = List.copyOf(lifts);
    }

    byte[] secretBytes() {
        return HexFormat.of().parseHex(secret);
    }

    /** Returns the orders that have not ended, with a new secret if there was none. */
    BanOrders at(long nowMillis, RandomGenerator random) {
        var generated = new byte[SecretHash.SECRET_BYTES];
        random.nextBytes(generated);
        return new BanOrders(
                format,
                secret.isEmpty() ? HexFormat.of().formatHex(generated) : secret,
                bans.stream().filter(ban -> ban.untilMillis > nowMillis).toList(),
                lifts.stream().filter(lift -> lift.untilMillis > nowMillis).toList());
    }

    /** Returns these orders with the secret of {@code others}, unless they have one. */
    BanOrders orSecretOf(BanOrders others) {
        return secret.isEmpty() ? new BanOrders(format, others.secret, bans, lifts) : this;
    }

    /** Adds a ban, or replaces that of the same key. */
    BanOrders with(Ban ban) {
        List<Ban> others = without(ban.limit, ban.id()).bans;
        return new BanOrders(
                format, secret, Stream.concat(others.stream(), Stream.of(ban)).toList(), lifts);
    }

    BanOrders without(String limit, String id) {
        List<Ban> others = bans.stream()
                .filter(ban -> !(ban.limit.equals(limit) && ban.id().equals(id)))
                .toList();
        return new BanOrders(format, secret, others, lifts);
    }

    BanOrders with(Lift lift) {
        List<Lift> kept = new ArrayList<>(List.of(lift));
        int hashes = lift.key.bySecret().size();
        for (Lift older : lifts.reversed()) {
            hashes += older.key.bySecret().size();
            if (hashes <= MAX_LIFT_HASHES) {
                kept.add(older);
            }
        }
        return new BanOrders(format, secret, bans, kept.reversed());
    }

    byte[] encode() {
        return Json.line(this).getBytes(UTF_8);
    }

    /** @throws IOException if the bytes are damaged or in another format */
    static BanOrders decode(byte[] bytes) throws IOException {
        // The parser's message is left out, because it may quote the secret.
        if (!(Attempt.at(() -> Json.read(bytes, BanOrders.class).checked())
                instanceof Attempt.Made<BanOrders>(var orders))) {
            throw new IOException("the list of manual bans is damaged");
        }
        if (orders.format != FORMAT) {
            throw new IOException(
                    "the list of manual bans has format " + orders.format + " (expected: " + FORMAT + ")");
        }
        return orders;
    }

    /** Throws for values that would otherwise fail on an event loop. */
    private BanOrders checked() {
        if (!bans.isEmpty() && secretBytes().length != SecretHash.SECRET_BYTES) {
            throw new IllegalArgumentException("the secret has the wrong length");
        }
        bans.forEach(ban -> HexFormat.fromHexDigitsToLong(ban.hash));
        return this;
    }
}
