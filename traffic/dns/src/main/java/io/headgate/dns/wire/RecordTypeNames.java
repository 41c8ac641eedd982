package io.headgate.dns.wire;

import java.util.Locale;
import java.util.Map;
import java.util.Set;

/**
 * Maps the names of DNS record types to their codes, including types that {@link DnsRecordType} does not list.
 * Stateless.
 */
public final class RecordTypeNames {
    /** What signs a zone. Headgate neither signs nor serves signatures, and half of them would be worse than none. */
    private static final Map<String, Integer> SIGNING = Map.ofEntries(
            Map.entry("SIG", 24),
            Map.entry("KEY", 25),
            Map.entry("NXT", 30),
            Map.entry("RRSIG", 46),
            Map.entry("NSEC", 47),
            Map.entry("DNSKEY", 48),
            Map.entry("NSEC3", 50),
            Map.entry("NSEC3PARAM", 51),
            Map.entry("CDS", 59),
            Map.entry("CDNSKEY", 60),
            Map.entry("ZONEMD", 63));

    /** Types of DNS providers that resolve a name and serve its addresses. {@code AWS} precedes Route 53's. */
    private static final Set<String> PROVIDER_ALIASES = Set.of("ALIAS", "ANAME", "AWS");

    private static final String NUMBERED = "TYPE";
    private static final int OPT = 41;

    private RecordTypeNames() {}

    /** The number in {@code TYPE99}; -1 in anything else. */
    private static int numbered(String word) {
        String digits = word.regionMatches(/* ignoreCase= */ true, 0, NUMBERED, 0, NUMBERED.length())
                ? word.substring(NUMBERED.length())
                : "";
        boolean isNumber =
                !digits.isEmpty() && digits.length() <= 5 && digits.chars().allMatch(c -> c >= '0' && c <= '9');
        return isNumber ? Integer.parseInt(digits) : -1;
    }

    /** Whether records of a type are there to sign others. */
    public static boolean signs(String word) {
        return SIGNING.containsKey(word.toUpperCase(Locale.ROOT)) || SIGNING.containsValue(numbered(word));
    }

    /**
     * The number of a type.
     *
     * @throws IllegalArgumentException if there is none by that name, or if its records cannot be served
     */
    public static int code(String word) {
        for (DnsRecordType type : DnsRecordType.named()) {
            if (type.name().equalsIgnoreCase(word)) {
                return type.code();
            }
        }
        UncommonRecordType uncommon = UncommonRecordType.of(word);
        int code = uncommon == null ? numbered(word) : uncommon.code();
        if (signs(word)) {
            throw wrong(word, "a non-DNSSEC type; set dnssec on the zone to have these records generated");
        } else if (PROVIDER_ALIASES.contains(word.toUpperCase(Locale.ROOT))) {
            throw wrong(word, "A, AAAA or CNAME; provider-specific aliases are not supported");
        } else if (!isServable(code)) {
            throw wrong(word, "a record type such as A or MX, or the generic form, as in TYPE65280 \\# 4 0A000001");
        }
        return code;
    }

    /** Returns whether a zone file or the configuration can supply records of a type. */
    public static boolean isServable(int code) {
        boolean isMetaType = code == OPT || (code >= 128 && code <= 255);
        return code >= 1 && code < DnsRecordType.MAX_CODE && !isMetaType && !SIGNING.containsValue(code);
    }

    /** Like {@link DnsRecordType#shown}, but also names the types of DNSSEC. */
    public static String mnemonic(int code) {
        return SIGNING.entrySet().stream()
                .filter(type -> type.getValue() == code)
                .map(Map.Entry::getKey)
                .findAny()
                .orElseGet(() -> DnsRecordType.shown(code));
    }

    private static IllegalArgumentException wrong(String word, String expected) {
        return new IllegalArgumentException("type: " + word + " (expected: " + expected + ")");
    }
}
