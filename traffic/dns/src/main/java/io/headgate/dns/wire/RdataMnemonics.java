package io.headgate.dns.wire;

import static java.util.Map.entry;

import java.util.Map;

/** The upper-case mnemonics that zone files may use in place of numbers in record data. */
final class RdataMnemonics {
    /** DNSSEC algorithms (RFC 4034, appendix A.1, and IANA's registry). */
    static final Map<String, Integer> ALGORITHMS = Map.ofEntries(
            entry("RSAMD5", 1),
            entry("DH", 2),
            entry("DSA", 3),
            entry("RSASHA1", 5),
            entry("NSEC3DSA", 6),
            entry("NSEC3RSASHA1", 7),
            entry("RSASHA256", 8),
            entry("RSASHA512", 10),
            entry("ECCGOST", 12),
            entry("ECDSAP256SHA256", 13),
            entry("ECDSAP384SHA384", 14),
            entry("ED25519", 15),
            entry("ED448", 16),
            entry("INDIRECT", 252),
            entry("PRIVATEDNS", 253),
            entry("PRIVATEOID", 254));

    /** Digest types of DS records, as BIND spells them. */
    static final Map<String, Integer> DIGEST_TYPES =
            Map.of("SHA-1", 1, "SHA1", 1, "SHA-256", 2, "SHA256", 2, "GOST", 3, "SHA-384", 4, "SHA384", 4);

    /** Certificate types of CERT records (RFC 4398, section 2.1). */
    static final Map<String, Integer> CERTIFICATE_TYPES = Map.of(
            "PKIX", 1, "SPKI", 2, "PGP", 3, "IPKIX", 4, "ISPKI", 5, "IPGP", 6, "ACPKIX", 7, "IACPKIX", 8, "URI", 253,
            "OID", 254);

    private RdataMnemonics() {}
}
