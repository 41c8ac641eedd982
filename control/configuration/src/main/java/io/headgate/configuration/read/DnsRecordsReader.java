package io.headgate.configuration.read;

import io.headgate.configuration.yaml.ConfigProblem.Kind;
import io.headgate.configuration.yaml.TextRule;
import io.headgate.configuration.yaml.YamlValue;
import io.headgate.configuration.yaml.YamlValue.Named;
import io.headgate.configuration.zone.ZoneNameReader;
import io.headgate.dns.wire.DnsName;
import io.headgate.dns.wire.DnsRecordType;
import io.headgate.dns.wire.OctetString;
import io.headgate.dns.wire.RecordData;
import io.headgate.dns.wire.ResourceRecord;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Reads the DNS records of a zone that are written inline in the configuration. Used for one read of a configuration.
 */
final class DnsRecordsReader {
    /** Before the number of a type that has no name here (RFC 3597). */
    private static final String NUMBERED = "TYPE";

    /** What fits into a message with all that is around it. */
    private static final int MAX_TEXT_OCTETS = 59_000;

    private final ZoneNameReader names;
    private final int zoneTtlSeconds;
    private final List<ResourceRecord> records = new ArrayList<>();
    private final Set<DnsName> owners = new HashSet<>();
    private @Nullable YamlValue written;

    /** @param zoneTtlSeconds of records that have none */
    DnsRecordsReader(ZoneNameReader names, int zoneTtlSeconds) {
        this.names = names;
        this.zoneTtlSeconds = zoneTtlSeconds;
    }

    /** Reads a mapping of owners; what is wrong is left out. */
    List<ResourceRecord> read(YamlValue value) {
        written = value;
        value.forEachNamed(this::owner);
        return records;
    }

    /**
     * Where the records of some names begin, so that what is wrong with them together is said there; without those that
     * have none here. Looks at every name that was read: to remember all places would cost a large zone more than it is
     * worth.
     */
    Map<DnsName, Named> places(Set<DnsName> wanted) {
        Map<DnsName, Named> places = new HashMap<>();
        if (written != null) {
            written.forEachNamed(entry -> {
                try {
                    DnsName owner = names.parseOwner(entry.name());
                    if (wanted.contains(owner)) {
                        places.putIfAbsent(owner, entry);
                    }
                } catch (IllegalArgumentException _) {
                    // It was refused when it was read.
                }
            });
        }
        return places;
    }

    private void owner(Named entry) {
        DnsName owner;
        try {
            owner = names.parseOwner(entry.name());
        } catch (IllegalArgumentException e) {
            entry.refuseName(Kind.VALUE, String.valueOf(e.getMessage()));
            return;
        }
        if (!owners.add(owner)) {
            entry.refuseName(Kind.DUPLICATE, owner + " is listed twice");
        }
        entry.value().object(section -> {
            int ttlSeconds = section.read("ttl", (Integer) zoneTtlSeconds, TtlReader::read);
            for (DnsRecordType type : DnsRecordType.named()) {
                // The zone's own SOA record has keys for its fields.
                YamlValue value = type == DnsRecordType.SOA ? null : section.find(type.name());
                if (value != null) {
                    boolean isText = type == DnsRecordType.TXT;
                    set(value, owner, ttlSeconds, item -> isText ? texts(item) : data(item, type.code()));
                }
            }
            for (Named other : section.named(NUMBERED)) {
                numbered(other, owner, ttlSeconds);
            }
            return owner;
        });
    }

    /** Records of a type that has no key of its own. */
    private void numbered(Named entry, DnsName owner, int ttlSeconds) {
        int type;
        try {
            type = DnsRecordType.codeOf(entry.name());
        } catch (IllegalArgumentException e) {
            entry.refuseName(Kind.VALUE, String.valueOf(e.getMessage()));
            return;
        }
        set(entry.value(), owner, ttlSeconds, item -> data(item, type));
    }

    private void set(YamlValue value, DnsName owner, int ttlSeconds, YamlValue.Reader<YamlValue, RecordData> reader) {
        if (value.isEmptyList()) {
            value.wrong("at least one record");
        }
        for (YamlValue item : value.isScalar() ? List.of(value) : value.items()) {
            RecordData data = reader.read(item);
            if (data != null) {
                records.add(new ResourceRecord(owner, ttlSeconds, data));
            }
        }
    }

    /** @param type its number */
    private @Nullable RecordData data(YamlValue value, int type) {
        String text = value.text(TextRule.ANY);
        try {
            return text == null ? null : RecordData.parse(type, text, names::parse);
        } catch (IllegalArgumentException e) {
            return value.error(Kind.VALUE, String.valueOf(e.getMessage()));
        }
    }

    /**
     * Reads one TXT value and splits it into wire-format strings. Clients join them, so the boundaries do not matter.
     */
    private static @Nullable RecordData texts(YamlValue value) {
        String text = value.text(TextRule.ANY);
        if (text == null) {
            return null;
        }
        if (text.length() > 1 && text.startsWith("\"") && text.endsWith("\"")) {
            return value.wrong("the text without the extra quotes of a zone file");
        }
        byte[] octets = text.getBytes(StandardCharsets.UTF_8);
        if (octets.length > MAX_TEXT_OCTETS) {
            return value.error(
                    Kind.VALUE, octets.length + " octets (expected: at most " + MAX_TEXT_OCTETS + " octets in UTF-8)");
        }
        List<OctetString> strings = new ArrayList<>();
        int at = 0;
        do {
            int end = Math.min(at + RecordData.MAX_STRING_OCTETS, octets.length);
            strings.add(OctetString.of(Arrays.copyOfRange(octets, at, end)));
            at = end;
        } while (at < octets.length);
        return new RecordData.Txt(strings);
    }
}
