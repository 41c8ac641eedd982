package io.headgate.dns.transfer;

import io.headgate.dns.DnsSnapshot;
import io.headgate.dns.QueryOutcome;
import io.headgate.dns.ResponderFixture;
import io.headgate.dns.steering.SiteStates;
import io.headgate.dns.wire.DnsName;
import io.headgate.dns.wire.IpAddress;
import io.headgate.dns.wire.IpPrefix;
import io.headgate.dns.wire.TestZones;
import io.headgate.dns.zone.Zone;
import io.headgate.dns.zone.ZoneSet;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.xbill.DNS.Record;
import org.xbill.DNS.Section;
import org.xbill.DNS.TSIG;
import org.xbill.DNS.Type;

/** Keys, versions and in-process transfers for tests. */
public final class TestTransfers {
    public static final long SERIAL = 4_000_000_000L;
    public static final String SECRET = "c2VjcmV0IG9mIGEgdGVzdCwgb2YgMzIgb2N0ZXRzISE=";
    public static final DnsName APEX = DnsName.parse(TestZones.APEX);
    public static final TsigKey KEY = TsigKey.ofBase64(DnsName.parse("key.test"), TsigAlgorithm.DEFAULT, SECRET);
    public static final SecondaryGroup BY_KEY = new SecondaryGroup("key", List.of(), KEY, List.of());
    public static final SecondaryGroup LOOPBACK =
            new SecondaryGroup("local", List.of(IpPrefix.parse("127.0.0.0/8")), /* key= */ null, List.of());

    private TestTransfers() {}

    /** Returns dnsjava's form of {@link #KEY}. */
    public static TSIG oracleKey() {
        return new TSIG(TSIG.HMAC_SHA256, "Key.Test.", SECRET);
    }

    public static DnsSnapshot snapshot(Zone zone) {
        return DnsSnapshot.of(ZoneSet.of(List.of(zone)), SiteStates.ALL_UP);
    }

    static ZoneContent content(DnsSnapshot snapshot) {
        return ZoneContent.of(
                snapshot, snapshot.zones().zones().getFirst(), snapshot.keys().get(APEX), /* previous= */ null);
    }

    public static TransferResponder responder(DnsSnapshot snapshot, SecondaryGroup... groups) {
        var policy = new TransferPolicy(List.of(groups), /* hasWrittenSerial= */ false);
        return new TransferResponder(
                Map.of(APEX, new TransferResponder.Offered(policy, new ZoneVersion(SERIAL, content(snapshot)))));
    }

    /** Returns the records of a transfer as dnsjava reads them, without the closing SOA record. */
    public static List<Record> transfer(DnsSnapshot snapshot) {
        byte[] query = ResponderFixture.question(TestZones.APEX, Type.AXFR).toWire();
        long nowSeconds = Instant.now().getEpochSecond();
        var request = new TransferResponder.Request(query, query.length, IpAddress.parse("127.0.0.1"), 0);
        var reply = (TransferResponder.Reply.Transfer)
                responder(snapshot, LOOPBACK).respond(request, () -> query, QueryOutcome.REFUSED, nowSeconds);
        List<Record> records = new ArrayList<>();
        while (reply.stream().hasNext()) {
            records.addAll(
                    ResponderFixture.read(reply.stream().next(nowSeconds)).getSection(Section.ANSWER));
        }
        if (!records.removeLast().equals(records.getFirst())
                || records.getFirst().getType() != Type.SOA) {
            throw new AssertionError("not between two SOA records: " + records);
        }
        return records;
    }
}
