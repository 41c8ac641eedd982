package io.headgate.rollout.impact;

import io.headgate.base.Sha256;
import io.headgate.configuration.model.MatchConfig;
import java.util.Arrays;
import java.util.Collection;
import java.util.HexFormat;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Identifies routes by their conditions, because default names change with positions. Stateless. */
final class RouteIdentity {
    private RouteIdentity() {}

    /** Returns a text that is the same in all processes for the same conditions, in whichever order they stand. */
    static String of(MatchConfig match) {
        String text = Arrays.asList(
                        sorted(match.paths()),
                        sorted(match.methods()),
                        sorted(match.headers()),
                        sorted(match.query()),
                        sorted(match.client()),
                        match.text(),
                        match.mark(),
                        match.clientCertificate(),
                        sorted(match.all().stream().map(RouteIdentity::of).toList()),
                        sorted(match.not().stream().map(RouteIdentity::of).toList()),
                        match.chance())
                .toString();
        return HexFormat.of().formatHex(Sha256.of(text), 0, 8);
    }

    private static Collection<String> sorted(Collection<?> values) {
        return new TreeSet<>(values.stream().map(Object::toString).toList());
    }

    /**
     * Returns whether {@code wider} surely matches every request that {@code narrower} does. Each is one of the {@link
     * MatchConfig#alternatives}. It does not analyse regular expressions.
     */
    static boolean covers(MatchConfig wider, MatchConfig narrower) {
        return allowsAll(wider.methods(), narrower.methods())
                && allowsAll(wider.client(), narrower.client())
                && narrower.headers().containsAll(wider.headers())
                && narrower.query().containsAll(wider.query())
                && narrower.all().containsAll(wider.all())
                && narrower.not().containsAll(wider.not())
                && isAbsentOrSame(wider.text(), narrower.text())
                && isAbsentOrSame(wider.mark(), narrower.mark())
                && isAbsentOrSame(wider.clientCertificate(), narrower.clientCertificate())
                && isAbsentOrSame(wider.chance(), narrower.chance())
                && narrower.covering().stream().anyMatch(each -> each.path().equals(wider.path()));
    }

    /** An empty collection allows any value. */
    private static <T> boolean allowsAll(Collection<T> wider, Collection<T> narrower) {
        return wider.isEmpty() || (!narrower.isEmpty() && wider.containsAll(narrower));
    }

    /** Compares texts, because a template equals another only if both come from one read of their maps. */
    private static boolean isAbsentOrSame(@Nullable Object wider, @Nullable Object narrower) {
        return wider == null || wider.toString().equals(String.valueOf(narrower));
    }
}
