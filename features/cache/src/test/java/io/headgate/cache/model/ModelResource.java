package io.headgate.cache.model;

import java.util.List;
import java.util.Locale;
import java.util.random.RandomGenerator;

/**
 * A path of the origin, and how the origin responds for it.
 *
 * @param isFaulty whether some of its responses fail; for the others, every request must succeed
 */
record ModelResource(Route route, int number, int usualLength, String cacheControl, boolean varies, boolean isFaulty) {
    static final int MAX_ENTRY_BYTES = 256 << 10;

    private static final List<Integer> LENGTHS =
            List.of(0, 300, 300, 8 << 10, 8 << 10, 64 << 10, 64 << 10, 150_000, MAX_ENTRY_BYTES, 2 * MAX_ENTRY_BYTES);
    private static final List<String> CACHE_CONTROLS = List.of(
            "max-age=3600",
            "max-age=3600",
            "max-age=1, stale-if-error=3600",
            "max-age=1",
            "no-cache",
            "max-age=0, stale-while-revalidate=3600",
            "max-age=0, stale-if-error=3600");

    /** The first segment of the path. */
    enum Route {
        PLAIN,
        COMPRESSED,
        SPLIT,
        /** Allows credentials, so it relies on the origin to mark personal responses. */
        TRUSTING,
        /** Has short timeouts, so any request may fail, and the origin may stall forever. */
        IMPATIENT;

        String title() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** The moduli have no common divisor, so that every seed has the same broad mix. */
    static ModelResource generate(int number, RandomGenerator random) {
        Route route = Route.values()[number % Route.values().length];
        return new ModelResource(
                route,
                number,
                anyOf(LENGTHS, random),
                CACHE_CONTROLS.get(number % CACHE_CONTROLS.size()),
                /* varies= */ number % 3 == 0,
                /* isFaulty= */ route == Route.IMPATIENT || number % 2 == 0);
    }

    static <T> T anyOf(List<T> values, RandomGenerator random) {
        return values.get(random.nextInt(values.size()));
    }

    String directory() {
        return "/" + route.title() + "/";
    }

    String path() {
        return directory() + number;
    }

    /** Returns a tag that some other resources have too. */
    String tag() {
        return "group-" + number % 11;
    }

    /** Returns the length of a new version, which is usually within a byte of one of the cache's thresholds. */
    int nextLength(RandomGenerator random) {
        return Math.max(0, (random.nextInt(8) == 0 ? anyOf(LENGTHS, random) : usualLength) + random.nextInt(-1, 2));
    }
}
