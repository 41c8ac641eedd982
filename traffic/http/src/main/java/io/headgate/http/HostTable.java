package io.headgate.http;

import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Looks up a virtual host by name: the exact name, else the longest {@code *.} suffix, else the default {@code *}. A
 * wildcard matches one or more whole labels: {@code *.a.example} matches {@code x.a.example} and {@code y.x.a.example},
 * but not {@code a.example}. A table can limit some wildcards to one label. Matching ignores ASCII case and a trailing
 * dot.
 *
 * <p>Immutable; read by any thread. A lookup is one pass over the name from its end, without allocation.
 */
public final class HostTable<T> {
    private final ByteSliceMap<T> exact;
    private final ByteSliceMap<T> suffixes;
    /** The suffixes of the wildcards that match exactly one label; null if there are none. */
    private final @Nullable ByteSliceMap<T> oneLabelSuffixes;

    private final @Nullable T otherwise;
    private final List<T> all;

    private HostTable(
            List<T> all,
            Map<String, T> exact,
            Map<String, T> suffixes,
            Map<String, T> oneLabel,
            @Nullable T otherwise) {
        oneLabelSuffixes = oneLabel.isEmpty()
                ? null
                : new ByteSliceMap<>(oneLabel, /* foldCase= */ true, ByteSliceMap.Order.BACKWARD);
        this.all = all;
        this.exact = new ByteSliceMap<>(exact, /* foldCase= */ true, ByteSliceMap.Order.BACKWARD);
        this.suffixes = new ByteSliceMap<>(suffixes, /* foldCase= */ true, ByteSliceMap.Order.BACKWARD);
        this.otherwise = otherwise;
    }

    /**
     * Builds a table.
     *
     * @param patterns by {@code name}, {@code *.suffix} or {@code *}; names as they stand in a Host header, without
     *     port, and in their ASCII form
     * @throws IllegalArgumentException if a pattern is none of these, or two are the same but for case and final dot
     */
    public static <T> HostTable<T> of(Map<String, T> patterns) {
        return of(patterns, Set.of());
    }

    /** Like {@link #of(Map)}, but the wildcards in {@code oneLabel} match exactly one label. */
    public static <T> HostTable<T> of(Map<String, T> patterns, Set<String> oneLabel) {
        Map<String, T> exact = HashMap.newHashMap(patterns.size());
        var oneLabelSuffixes = new HashMap<String, T>();
        var suffixes = new HashMap<String, T>();
        T otherwise = null;
        for (var entry : patterns.entrySet()) {
            String pattern = entry.getKey();
            if (pattern.equals("*")) {
                otherwise = entry.getValue();
                continue;
            }
            String canonical = canonical(pattern);
            if (canonical == null) {
                throw new IllegalArgumentException(
                        "host: " + pattern + " (expected: an ASCII name without port, *.name or *)");
            }
            boolean wildcard = pattern.startsWith("*.");
            String name = wildcard ? canonical.substring(2) : canonical;
            Map<String, T> byName = !wildcard ? exact : oneLabel.contains(pattern) ? oneLabelSuffixes : suffixes;
            if (byName.putIfAbsent(name, entry.getValue()) != null) {
                throw new IllegalArgumentException(
                        "host: " + pattern + " is listed twice (names are case-insensitive)");
            }
        }
        return new HostTable<>(List.copyOf(patterns.values()), exact, suffixes, oneLabelSuffixes, otherwise);
    }

    /** Returns a pattern in lower case and without a final dot, or null if {@link #of} would reject it. */
    public static @Nullable String canonical(String pattern) {
        if (pattern.equals("*")) {
            return pattern;
        }
        int start = pattern.startsWith("*.") ? 2 : 0;
        byte[] name = HttpChars.ascii(pattern.substring(start));
        var authority = new AuthorityParser();
        boolean ascii = pattern.chars().allMatch(c -> c < 0x80);
        return ascii && authority.read(name, 0, name.length) && !authority.hasPort()
                ? pattern.substring(0, start + authority.hostEnd()).toLowerCase(Locale.ROOT)
                : null;
    }

    /** What every pattern is served by, in the order of {@code patterns}; not for the hot path. */
    public List<T> all() {
        return all;
    }

    /** What {@code octets[from..to)}, a host without port, is served by; null if nothing matches. */
    public @Nullable T find(byte[] octets, int from, int to) {
        int end = to > from && octets[to - 1] == '.' ? to - 1 : to;
        T best = otherwise;
        int hash = ByteSliceMap.EMPTY_HASH;
        int firstDot = -1;
        int hashAfterFirstDot = hash;
        for (int i = end - 1; i >= from; i--) {
            if (octets[i] == '.' && i > from) {
                T found = suffixes.find(octets, i + 1, end, hash);
                best = found != null ? found : best;
                firstDot = i;
                hashAfterFirstDot = hash;
            }
            hash = ByteSliceMap.extend(hash, HttpChars.lowerCase(octets[i]));
        }
        T found = exact.find(octets, from, end, hash);
        if (found == null && oneLabelSuffixes != null && firstDot >= 0) {
            found = oneLabelSuffixes.find(octets, firstDot + 1, end, hashAfterFirstDot);
        }
        return found != null ? found : best;
    }
}
