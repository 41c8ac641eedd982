package io.headgate.dns.rollover;

import io.headgate.dns.dnssec.DnsKey;
import io.headgate.dns.dnssec.DnssecAlgorithm;
import io.headgate.dns.dnssec.SigningKey;
import io.headgate.dns.wire.DnsName;
import io.headgate.dns.wire.EntryFields;
import io.headgate.dns.wire.OctetString;
import io.headgate.dns.wire.ZoneFileScanner;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.PrivateKey;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * Reads another server's key files. A file's content determines its format, and a trial signature pairs each private
 * key with its DNSKEY record, so names and order do not matter. Messages never quote a private key. Stateless.
 */
public final class KeyFiles {
    /** A file, with the name to show in messages. */
    public static final class Source {
        private final String name;
        private final byte[] content;

        public Source(String name, byte[] content) {
            this.name = name;
            this.content = content.clone();
        }
    }

    /** An RSA key of 4,096 bits, the longest that RFC 3110 allows, with an exponent of the same length. */
    private static final int MAX_KEY_OCTETS = 1_027;

    /** The owner, the TTL and the class. */
    private static final int MAX_FIELDS_BEFORE_TYPE = 3;

    /** The start of the {@code .state} file that BIND keeps beside each key. */
    private static final String BIND_STATE = "; This is the state of key ";

    private KeyFiles() {}

    /**
     * Returns the keys of the files' DNSKEY records. A file has either one private key, in BIND's format or as
     * unencrypted PKCS #8 in PEM, or DNSKEY records, as a zone file or {@code dig} shows them. Other records are
     * ignored, and so are BIND's dates and state files.
     *
     * @throws KeyRequestException if a file has no key, or a private key belongs to none of the records
     */
    public static List<ImportedKey> parse(DnsName apex, List<Source> files) throws KeyRequestException {
        Set<DnsKey> keys = new LinkedHashSet<>();
        List<Map.Entry<String, PrivateKey>> privateKeys = new ArrayList<>();
        for (Source file : files) {
            String text = new String(file.content, StandardCharsets.UTF_8).replace("\uFEFF", "");
            if (PrivateKeyFile.recognizes(text)) {
                privateKeys.add(Map.entry(file.name, new PrivateKeyFile(file.name, text).read()));
            } else if (!text.startsWith(BIND_STATE)) {
                keys.addAll(readRecords(apex, file));
            }
        }
        Map<DnsKey, SigningKey> pairs = new HashMap<>();
        for (Map.Entry<String, PrivateKey> file : privateKeys) {
            List<DnsKey> matching = keys.stream()
                    .filter(key -> KeyPairs.match(key, file.getValue()))
                    .toList();
            if (matching.isEmpty()) {
                throw new KeyRequestException(file.getKey() + ": the private key belongs to none of the given DNSKEY"
                        + " records with algorithm 8, 10, 13, 14 or 15. Add its .key file, or a file with the zone's"
                        + " DNSKEY records.");
            }
            matching.forEach(key -> pairs.put(key, new SigningKey(key, file.getValue())));
        }
        return keys.stream().map(key -> new ImportedKey(key, pairs.get(key))).toList();
    }

    private static List<DnsKey> readRecords(DnsName apex, Source file) throws KeyRequestException {
        var scanner = ZoneFileScanner.ofFile(new ByteArrayInputStream(file.content));
        var fields = new EntryFields(512);
        List<DnsKey> keys = new ArrayList<>();
        try {
            while (scanner.next(fields)) {
                int start = dataStart(fields);
                if (start >= 0) {
                    keys.add(readRecord(apex, file.name + ":" + fields.line(0), fields, start));
                }
            }
        } catch (IOException | IllegalArgumentException e) {
            throw new KeyRequestException(file.name + ":" + scanner.line() + ": " + e.getMessage());
        }
        if (keys.isEmpty()) {
            throw new KeyRequestException(file.name + ": no key found (expected: DNSKEY records, a BIND .private file,"
                    + " or a PKCS #8 private key in PEM)");
        }
        return keys;
    }

    /** Returns the field of a DNSKEY record's flags, or -1 for another entry. {@code dig +short} prints only data. */
    private static int dataStart(EntryFields fields) {
        if (fields.count() >= 4 && fields.string(0).matches("[0-9]{3}") && fields.is(1, "3")) {
            return 0;
        }
        for (int i = 0; i <= MAX_FIELDS_BEFORE_TYPE && i < fields.count(); i++) {
            if (fields.is(i, "DNSKEY")) {
                // `dig +short +dnssec` starts a signature with the type that it covers.
                return i == 0 && !fields.isIndented() ? -1 : i + 1;
            }
            boolean isOwner = i == 0 && !fields.isIndented();
            if (!isOwner && !fields.is(i, "IN") && !fields.string(i).matches("[0-9].*")) {
                break;
            }
        }
        return -1;
    }

    private static DnsKey readRecord(DnsName apex, String place, EntryFields fields, int start)
            throws KeyRequestException {
        if (start > 0 && !fields.isIndented()) {
            String owner = fields.string(0);
            if (!owner.equals("@") && !DnsName.parse(owner).equals(apex)) {
                throw new KeyRequestException(place + ": the key belongs to " + owner + " (expected: " + apex + ")");
            }
        }
        if (fields.count() < start + 4) {
            throw new KeyRequestException(
                    place + ": the DNSKEY record is incomplete (expected: flags, protocol, algorithm and key)");
        }
        if (!fields.is(start, "256") && !fields.is(start, "257")) {
            throw new KeyRequestException(
                    place + ": flags: " + fields.string(start) + " (expected: 256 or 257). Omit revoked keys.");
        }
        if (!fields.is(start + 1, "3")) {
            throw new KeyRequestException(place + ": protocol: " + fields.string(start + 1) + " (expected: 3)");
        }
        String[] parts = IntStream.range(start + 3, fields.count())
                .mapToObj(fields::string)
                .toArray(String[]::new);
        var key = new DnsKey(
                Integer.parseInt(fields.string(start)),
                algorithm(place, fields.string(start + 2)),
                OctetString.of(publicKey(place, String.join("", parts))));
        if (DnssecAlgorithm.of(key.algorithm()).isPresent() && !KeyPairs.isWellFormed(key)) {
            throw new KeyRequestException(place + ": the public key is not one of algorithm " + key.algorithm()
                    + ". Check that it was copied completely.");
        }
        return key;
    }

    private static int algorithm(String place, String text) throws KeyRequestException {
        for (DnssecAlgorithm algorithm : DnssecAlgorithm.values()) {
            if (algorithm.name().equalsIgnoreCase(text)) {
                return algorithm.code();
            }
        }
        if (!text.matches("[1-9][0-9]{0,2}") || Integer.parseInt(text) > 255) {
            throw new KeyRequestException(place + ": algorithm: " + text + " (expected: 1..255)");
        }
        return Integer.parseInt(text);
    }

    private static byte[] publicKey(String place, String base64) throws KeyRequestException {
        byte[] octets;
        try {
            octets = Base64.getDecoder().decode(base64);
        } catch (IllegalArgumentException _) {
            throw new KeyRequestException(place + ": the public key is malformed (expected: Base64)");
        }
        if (octets.length == 0 || octets.length > MAX_KEY_OCTETS) {
            throw new KeyRequestException(
                    place + ": the public key has " + octets.length + " octets (expected: 1.." + MAX_KEY_OCTETS + ")");
        }
        return octets;
    }
}
