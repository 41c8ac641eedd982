package io.headgate.dns.transfer;

import io.headgate.dns.wire.DnsRecordType;
import io.headgate.dns.wire.OctetString;
import io.headgate.dns.wire.RecordSet;
import io.headgate.dns.zone.Zone;
import io.headgate.dns.zone.ZoneRecords;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Finds mistaken records for which BIND or Knot reject a whole transfer. Such a secondary would get no further change,
 * so a zone with transfers must not have them. Linear in the zone's names. Stateless.
 */
public final class TransferCheck {
    private static final int MAX_PROBLEMS = 20;

    /** The octets of a digest, by its type. */
    private static final Map<Integer, Integer> DS_DIGESTS = Map.of(1, 20, 2, 32, 4, 48);

    private static final Map<Integer, Integer> SSHFP_DIGESTS = Map.of(1, 20, 2, 32);

    private TransferCheck() {}

    /** Returns the first problems, each with the record's name and type. */
    public static List<String> problems(Zone zone) {
        var records = new ZoneRecords(zone);
        List<DnsRecordType> types = List.of(DnsRecordType.DS, DnsRecordType.SSHFP, DnsRecordType.NAPTR);
        List<String> problems = new ArrayList<>();
        for (int node = zone.firstNode(); node != Zone.NONE; node = zone.nextNode(node)) {
            for (DnsRecordType type : types) {
                int template = zone.template(node, type.code());
                if (template == Zone.NONE) {
                    continue;
                }
                RecordSet set = records.read(node, template).getFirst();
                for (OctetString data : set.data()) {
                    problem(type, data.toByteArray(), node == zone.apexNode())
                            .ifPresent(text -> problems.add(set.owner().withoutDot() + " " + type + ": " + text));
                    if (problems.size() == MAX_PROBLEMS) {
                        return problems;
                    }
                }
            }
        }
        return problems;
    }

    private static Optional<String> problem(DnsRecordType type, byte[] data, boolean isAtApex) {
        if (type == DnsRecordType.NAPTR) {
            return substitution(data);
        }
        if (type == DnsRecordType.SSHFP) {
            return digest(data, /* typeAt= */ 1, SSHFP_DIGESTS);
        }
        return isAtApex
                ? Optional.of("the zone's own DS record belongs in its parent zone")
                : digest(data, /* typeAt= */ 3, DS_DIGESTS);
    }

    private static Optional<String> digest(byte[] data, int typeAt, Map<Integer, Integer> lengths) {
        int octets = data.length - typeAt - 1;
        int expected = lengths.getOrDefault((int) data[typeAt], octets);
        return octets == expected
                ? Optional.empty()
                : Optional.of("the digest has " + 2 * octets + " hexadecimal digits (expected: " + 2 * expected
                        + " for type " + data[typeAt] + ")");
    }

    /** Checks the delimiters, groups and back-references of a NAPTR record's expression (RFC 3402, section 3.2). */
    private static Optional<String> substitution(byte[] data) {
        int at = 4;
        for (int skipped = 0; skipped < 2; skipped++) {
            at += 1 + (data[at] & 0xFF);
        }
        int end = at + 1 + (data[at] & 0xFF);
        int delimiters = 1;
        int groups = 0;
        int open = 0;
        int highestReference = 0;
        boolean isInBrackets = false;
        for (int i = at + 2; i < end; i++) {
            if (data[i] == '\\' && i + 1 < end) {
                i++;
                highestReference = Math.max(highestReference, Character.digit(data[i], 10));
            } else if (data[i] == data[at + 1]) {
                delimiters++;
            } else if (delimiters == 1 && (isInBrackets || data[i] == '[')) {
                isInBrackets = data[i] != ']';
            } else if (delimiters == 1 && data[i] == '(') {
                groups++;
                open++;
            } else if (delimiters == 1 && data[i] == ')' && open > 0) {
                open--;
            }
        }
        return data[at] == 0 || (delimiters == 3 && open == 0 && highestReference <= groups)
                ? Optional.empty()
                : Optional.of("the regular expression is invalid (expected: !PATTERN!REPLACEMENT!, with a closed group"
                        + " for each back-reference)");
    }
}
