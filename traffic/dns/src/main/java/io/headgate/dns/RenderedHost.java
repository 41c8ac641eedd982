package io.headgate.dns;

import io.headgate.dns.steering.SiteStates;
import io.headgate.dns.steering.SteeredHost;
import io.headgate.dns.wire.DnsRecordType;
import org.jspecify.annotations.Nullable;

/**
 * The pre-rendered A and AAAA answers of one {@link SteeredHost} under one {@link SiteStates} without partial drains.
 * Sites are chosen separately for each address type, because a site without an IPv4 address cannot serve a client that
 * asks for one. Immutable; read by any thread.
 */
final class RenderedHost {
    private final @Nullable SiteAnswers a;
    private final @Nullable SiteAnswers aaaa;

    private RenderedHost(@Nullable SiteAnswers a, @Nullable SiteAnswers aaaa) {
        this.a = a;
        this.aaaa = aaaa;
    }

    static RenderedHost of(SteeredHost host, SiteStates states) {
        return new RenderedHost(
                SiteAnswers.of(host, states, DnsRecordType.A), SiteAnswers.of(host, states, DnsRecordType.AAAA));
    }

    /** The answers for a type of address; null if none of the host's sites, be it up or down, has one of it. */
    @Nullable
    SiteAnswers answers(int type) {
        return type == DnsRecordType.A.code() ? a : aaaa;
    }

    /** The type to answer with if any will do. */
    int anyType() {
        return (a == null ? DnsRecordType.AAAA : DnsRecordType.A).code();
    }
}
