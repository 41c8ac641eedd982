package io.headgate.dns;

import io.headgate.dns.steering.ClientAddress;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.stream.IntStream;

/**
 * Enforces DNS response rate limiting (RRL) with an account of the recent responses to each network. Confined to one
 * thread. Its memory is fixed, nothing is allocated after construction, and each request examines {@link #WAYS}
 * accounts.
 *
 * <p>Source: response rate limiting (Vixie and Schryver, 2012) for what is counted; the generic cell rate algorithm
 * (ITU-T I.371) for how. The idea: an account holds one time, when the responses given so far would have been due at
 * the allowed rate. A response is allowed if that time is not further ahead than the burst; it moves the time on by one
 * interval. An account whose time has passed is as good as none.
 *
 * <p>Where we differ: accounts stand in sets of four, found by a keyed hash that nobody outside can aim at. A set that
 * is full gives up the account whose time is the earliest: the one that is limited least. Under a flood from more
 * networks than there are accounts some responses are therefore allowed too many, never too few, but by 64-bit hashes
 * that collide.
 *
 * <p>The limiters of all workers share the accounts, without a lock. Workers that open an account at the same moment
 * may each allow one response too many.
 *
 * <p>Worked number: 10 per second and a burst of 3: responses at 0, 0, 0 are allowed, a fourth at 0 is not, one at 100
 * ms is.
 */
final class ResponseRateLimiter {
    static final int WAYS = 4;

    private static final long NANOS_PER_SECOND = 1_000_000_000L;

    private final long intervalNanos;
    private final long burstNanos;
    private final int v4Shift;
    private final int v6Shift;
    private final int slip;
    private final SipHash hash;
    private final byte[] hashed = new byte[24];

    /** Who an account is of; 0 for nobody. */
    private final AtomicLongArray keys;

    /** When the responses given are due; has meaning where the key is not 0. */
    private final AtomicLongArray dueNanos;

    ResponseRateLimiter(ResponseRateLimit limit, byte[] secret) {
        intervalNanos = NANOS_PER_SECOND / limit.responsesPerSecond();
        burstNanos = intervalNanos * limit.burst();
        v4Shift = 64 - limit.v4PrefixLength();
        v6Shift = 64 - limit.v6PrefixLength();
        slip = limit.slip();
        hash = new SipHash(secret);
        int size = Integer.highestOneBit(limit.buckets() * 2 - 1);
        keys = new AtomicLongArray(size);
        dueNanos = new AtomicLongArray(size);
    }

    /** Creates a limiter for another thread, which shares the accounts of {@code other}. */
    ResponseRateLimiter(ResponseRateLimiter other) {
        intervalNanos = other.intervalNanos;
        burstNanos = other.burstNanos;
        v4Shift = other.v4Shift;
        v6Shift = other.v6Shift;
        slip = other.slip;
        hash = other.hash;
        keys = other.keys;
        dueNanos = other.dueNanos;
    }

    /**
     * Takes one response from an account if it has one.
     *
     * @param subject what the response is about: responses with the same subject to one network share an account
     * @param nowNanos monotonic, not earlier than in the call before
     */
    boolean tryTake(ClientAddress client, long subject, long nowNanos) {
        long key = key(client, subject);
        int set = (int) key & (keys.length() - 1) & -WAYS;
        int oldest = set;
        for (int i = set; i < set + WAYS; i++) {
            if (keys.get(i) == key) {
                return take(i, nowNanos);
            }
            if (keys.get(oldest) != 0 && (keys.get(i) == 0 || dueNanos.get(i) - dueNanos.get(oldest) < 0)) {
                oldest = i;
            }
        }
        // The time comes first, so that no worker finds the key with the previous owner's debt.
        dueNanos.setRelease(oldest, nowNanos + intervalNanos);
        keys.setRelease(oldest, key);
        return true;
    }

    private boolean take(int account, long nowNanos) {
        while (true) {
            long due = dueNanos.get(account);
            long next = (due - nowNanos < 0 ? nowNanos : due) + intervalNanos;
            if (next - nowNanos > burstNanos) {
                return false;
            }
            if (dueNanos.compareAndSet(account, due, next)) {
                return true;
            }
        }
    }

    /** Whether a limited response is sent truncated instead of dropped. */
    boolean slips(long random) {
        return slip > 0 && Long.remainderUnsigned(random, slip) == 0;
    }

    private long key(ClientAddress client, long subject) {
        int shift = client.isV6() ? v6Shift : v4Shift;
        put(0, client.high() >>> shift);
        put(8, subject);
        hashed[16] = (byte) (client.isV6() ? 6 : 4);
        long key = hash.hash(hashed, 17);
        return key == 0 ? 1 : key;
    }

    private void put(int at, long value) {
        for (int i = 0; i < 8; i++) {
            hashed[at + i] = (byte) (value >>> (8 * i));
        }
    }

    /** For tests: no account twice. */
    void checkInvariants() {
        for (int set = 0; set < keys.length(); set += WAYS) {
            long[] some = IntStream.range(set, set + WAYS)
                    .mapToLong(keys::get)
                    .filter(key -> key != 0)
                    .toArray();
            if (Arrays.stream(some).distinct().count() != some.length) {
                throw new AssertionError("an account stands twice in the set at " + set);
            }
        }
    }
}
