package io.headgate.configuration.zone;

import io.headgate.configuration.yaml.ConfigProblem.Kind;
import io.headgate.configuration.yaml.YamlNode.Scalar;
import io.headgate.configuration.yaml.YamlValue;
import io.headgate.configuration.yaml.YamlValue.Named;
import io.headgate.dns.wire.DnsName;
import io.headgate.dns.wire.DnsRecordType;
import io.headgate.dns.zone.ZoneLinter;
import io.headgate.dns.zone.ZoneLinter.Finding;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Reports warnings about DNS records at the positions of those records in the configuration.
 *
 * @param nameServers of the zone, or the file that has them
 * @param places where the records of some names begin
 */
public record RecordWarningLocator(
        ZoneNameReader names, YamlValue nameServers, Function<Set<DnsName>, Map<DnsName, Named>> places) {

    public void warn(List<Finding> findings) {
        Map<DnsName, Named> known =
                places.apply(findings.stream().map(Finding::owner).collect(Collectors.toSet()));
        for (Finding finding : findings) {
            YamlValue place = place(known.get(finding.owner()), finding);
            if (finding.kind() != ZoneLinter.Kind.WHOLE || !hasLastDot(place, finding.target())) {
                place.warning(Kind.UNKNOWN_NAME, finding.message());
            }
        }
    }

    /** Warns of a zone that is in a file: there whole names are told by a dot, and none is meant otherwise. */
    public void warnOfFile(List<Finding> findings) {
        for (Finding finding : findings) {
            if (finding.kind() != ZoneLinter.Kind.WHOLE) {
                nameServers.warning(
                        Kind.UNKNOWN_NAME, finding.owner() + " " + finding.type() + ": " + finding.message());
            }
        }
    }

    private YamlValue place(@Nullable Named owner, Finding finding) {
        YamlValue records =
                owner == null ? null : owner.value().peek(finding.type().name());
        YamlValue record = records == null ? null : record(records, finding);
        if (record == null
                && finding.type() == DnsRecordType.NS
                && finding.owner().equals(names.apex())) {
            record = record(nameServers, finding);
        }
        return record != null ? record : owner == null ? nameServers : owner.value();
    }

    /** The one of some records, or of a single one, that leads to the target. */
    private @Nullable YamlValue record(YamlValue records, Finding finding) {
        for (YamlValue record : records.isScalar() ? List.of(records) : records.items()) {
            for (String field : text(record).split("\\s+", -1)) {
                if (isTarget(field, finding.target())) {
                    return record;
                }
            }
        }
        return null;
    }

    private boolean isTarget(String field, DnsName target) {
        try {
            return names.parse(field).equals(target);
        } catch (IllegalArgumentException _) {
            return false; // another field than the name
        }
    }

    private static boolean hasLastDot(YamlValue record, DnsName target) {
        return text(record).toLowerCase(Locale.ROOT).contains(target.toString().toLowerCase(Locale.ROOT));
    }

    private static String text(YamlValue value) {
        return value.node() instanceof Scalar scalar ? scalar.text() : "";
    }
}
