package io.headgate.dns;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.dns.steering.ClientAddress;
import io.headgate.dns.steering.SiteStates;
import io.headgate.dns.wire.AddressQuery;
import io.headgate.dns.wire.DnsName;
import io.headgate.dns.wire.OctetString;
import io.headgate.dns.wire.RecordData;
import io.headgate.dns.wire.ResourceRecord;
import io.headgate.dns.zone.Zone;
import io.headgate.dns.zone.ZoneSet;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

final class RecentQueriesTest {
    private static final DnsName APEX = DnsName.parse("a.test");
    private static final long LATER = TimeUnit.SECONDS.toNanos(100);

    private final RecentQueries recent = new RecentQueries(0);
    private final DnsResponder responder =
            new DnsResponder(ResponderSettings.PLAIN, OctetString.of(new byte[16]), recent).fork();

    private static DnsName name(String relative) {
        return DnsName.parse(relative, APEX);
    }

    private static ResourceRecord alias(String owner, DnsName target) {
        return new ResourceRecord(name(owner), 60, new RecordData.Cname(target));
    }

    private void query(String name) {
        DnsName outside = DnsName.parse("b.test");
        List<ResourceRecord> records = List.of(
                new ResourceRecord(APEX, 60, new RecordData.Soa(outside, outside, 1, 60, 60, 60, 60)),
                new ResourceRecord(APEX, 60, new RecordData.Ns(outside)),
                alias("www", name("app")),
                alias("app", outside),
                alias("idle", outside),
                alias("*.shops", outside));
        responder.begin(
                DnsSnapshot.of(ZoneSet.of(List.of(Zone.of(APEX, records, List.of()))), SiteStates.ALL_UP), 0, 0);
        byte[] query = new AddressQuery((short) 1, name, AddressQuery.Family.IPV4).octets();
        var _ = responder.respondTcp(
                query, 0, query.length, new ClientAddress(), 0, new byte[DnsResponder.TCP_OCTETS], 0);
    }

    @Test
    void aQueryCountsForEachAliasAndForItsZone() {
        query("WWW.a.test");

        assertThat(recent.secondsSinceName(name("www"), LATER)).hasValue(99);
        assertThat(recent.secondsSinceName(name("app"), LATER)).hasValue(99);
        assertThat(recent.secondsSinceZone(APEX, LATER)).hasValue(99);
        assertThat(recent.secondsSinceName(name("idle"), LATER)).isEmpty();
        assertThat(recent.secondsSinceName(APEX, LATER)).isEmpty();
    }

    @Test
    void aQueryCountsForTheWildcardThatAnswersItAndAMissingNameForNothing() {
        query("missing.a.test");
        assertThat(recent.secondsSinceZone(APEX, 0)).isEmpty();

        query("x.y.shops.a.test");
        assertThat(recent.secondsSinceName(name("*.shops"), 0)).hasValue(0);
        assertThat(recent.secondsSinceName(name("shops"), 0)).isEmpty();
    }
}
