package io.headgate.dns;

import io.headgate.dns.wire.DnsName;
import io.headgate.dns.zone.Zone;
import io.headgate.dns.zone.ZoneFile;
import io.headgate.dns.zone.ZoneFileTest;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Zone files of a parent, its children and a grandchild, for tests that serve them together. */
final class FamilyZones {
    static final String HEAD = """
            $TTL 1h
            @ SOA ns1.other.test. admin 1 2h 15m 2w 5m
            @ NS ns1.other.test.
            """;

    private static final String DIGEST = "0123456789abcdef".repeat(4);

    /** Delegates {@code signed} with a DS record and {@code plain} without. Its glue differs from the child's data. */
    static final String PARENT = HEAD + """
            www A 192.0.2.1
            signed 60 NS ns.signed
            signed 60 DS 1 13 2 %s
            ns.signed 60 A 192.0.2.2
            stale.signed A 192.0.2.3
            plain NS ns1.other.test.
            elsewhere NS ns1.other.test.
            to-apex CNAME signed
            to-www CNAME www.signed
            to-nothing CNAME nothing.plain
            to-ns CNAME ns.signed
            moved DNAME signed
            """.formatted(DIGEST);

    /** Delegates {@code inner}. */
    static final String CHILD = HEAD + """
            @ A 198.51.100.1
            ns A 198.51.100.2
            www A 198.51.100.3
            up CNAME www.example.test.
            down CNAME www.inner
            back DNAME example.test.
            inner NS ns1.other.test.
            inner DS 2 13 2 %s
            """.formatted(DIGEST);

    static final String GRANDCHILD = HEAD + "www A 203.0.113.1\n";

    private FamilyZones() {}

    /** @param files the text of each zone's file, by its apex */
    static ResponderFixture serve(Map<String, String> files) throws IOException {
        List<Zone> zones = new ArrayList<>();
        for (var file : files.entrySet()) {
            var text = new ZoneFileTest.Texts(file.getKey(), files);
            switch (ZoneFile.read(DnsName.parse(file.getKey()), text, List.of(), List.of())) {
                case ZoneFile.Outcome.Read read -> zones.add(read.zone());
                case ZoneFile.Outcome.Refused(var problems) -> throw new AssertionError(problems);
            }
        }
        return ResponderFixture.plain(zones.toArray(Zone[]::new));
    }
}
