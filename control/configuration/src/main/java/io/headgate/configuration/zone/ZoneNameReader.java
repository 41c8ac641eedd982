package io.headgate.configuration.zone;

import io.headgate.configuration.yaml.ConfigProblem.Kind;
import io.headgate.configuration.yaml.TextRule;
import io.headgate.configuration.yaml.YamlValue;
import io.headgate.dns.wire.DnsName;
import org.jspecify.annotations.Nullable;

/**
 * Reads a domain name in a zone's configuration: a name without a dot is relative to the zone, {@code @} is the apex,
 * and any other name is absolute. A zone file would read {@code shop.example.net} as {@code
 * shop.example.net.example.com}, which is never intended.
 *
 * @param apex the zone's name
 */
public record ZoneNameReader(DnsName apex) {

    /**
     * Parses a name. A single label is relative to the apex.
     *
     * @throws IllegalArgumentException if the text is not a name
     */
    public DnsName parse(String text) {
        return text.indexOf('.') < 0 ? DnsName.parse(text, apex) : DnsName.parse(text);
    }

    /**
     * An owner of records is in the zone in any case, so that it is below it however many labels it has; the whole name
     * is fine, too.
     *
     * @throws IllegalArgumentException if it is none
     */
    public DnsName parseOwner(String text) {
        if (text.indexOf('.') < 0) {
            return DnsName.parse(text, apex);
        }
        DnsName whole = DnsName.parse(text);
        return whole.isWithin(apex) ? whole : DnsName.parse(text, apex);
    }

    @Nullable
    public DnsName read(YamlValue value) {
        String text = value.text(TextRule.ANY);
        try {
            return text == null ? null : parse(text);
        } catch (IllegalArgumentException e) {
            return value.error(Kind.VALUE, String.valueOf(e.getMessage()));
        }
    }

    /** {@code admin@example.com}, whose dots before the @ are none of the name (RFC 1035, section 8). */
    public static @Nullable DnsName mailbox(YamlValue value) {
        String text = value.text(TextRule.ANY);
        if (text == null) {
            return null;
        }
        int at = text.indexOf('@');
        if (at < 1) {
            return value.wrong("an email address such as hostmaster@example.com");
        }
        try {
            return DnsName.parse(text.substring(0, at).replace(".", "\\.") + "." + text.substring(at + 1));
        } catch (IllegalArgumentException e) {
            return value.error(Kind.VALUE, String.valueOf(e.getMessage()));
        }
    }
}
