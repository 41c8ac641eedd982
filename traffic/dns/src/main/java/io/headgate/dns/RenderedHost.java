package io.headgate.dns;

import io.headgate.dns.steering.SiteHost;
import io.headgate.dns.steering.SiteStates;
import io.headgate.dns.wire.RecordType;
import org.jspecify.annotations.Nullable;

/**
 * A host's answers under one {@link SiteStates} without shares, rendered ahead. Its sites are chosen for each type of
 * address by itself: a client that asks for an IPv4 address is of no use at a site that has none. Immutable; read by
 * any thread.
 */
final class RenderedHost {
    private final @Nullable SiteAnswers a;
    private final @Nullable SiteAnswers aaaa;

    private RenderedHost(@Nullable SiteAnswers a, @Nullable SiteAnswers aaaa) {
        this.a = a;
        this.aaaa = aaaa;
    }

    static RenderedHost of(SiteHost host, SiteStates states) {
        return new RenderedHost(
                SiteAnswers.of(host, states, RecordType.A), SiteAnswers.of(host, states, RecordType.AAAA));
    }

    /** The answers for a type of address; null if none of the host's sites, be it up or down, has one of it. */
    @Nullable
    SiteAnswers answers(int type) {
        return type == RecordType.A.code() ? a : aaaa;
    }

    /** The type to answer with if any will do. */
    int anyType() {
        return (a == null ? RecordType.AAAA : RecordType.A).code();
    }
}
