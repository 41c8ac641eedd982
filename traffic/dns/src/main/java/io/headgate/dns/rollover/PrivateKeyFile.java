package io.headgate.dns.rollover;

import io.headgate.dns.dnssec.DnssecAlgorithm;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.spec.ECPrivateKeySpec;
import java.security.spec.EdECPrivateKeySpec;
import java.security.spec.KeySpec;
import java.security.spec.NamedParameterSpec;
import java.security.spec.PKCS8EncodedKeySpec;
import java.security.spec.RSAPrivateCrtKeySpec;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/** The text of one private key: BIND's format, which ldns and PowerDNS also write, or Knot's PEM. Immutable. */
final class PrivateKeyFile {
    private static final String BIND_HEADER = "Private-key-format:";
    private static final String PEM_HEADER = "-----BEGIN ";
    private static final String PKCS8_HEADER = "-----BEGIN PRIVATE KEY-----";
    private static final String PKCS8_FOOTER = "-----END PRIVATE KEY-----";

    private final String name;
    private final List<String> lines;

    PrivateKeyFile(String name, String text) {
        this.name = name;
        lines = text.lines().map(String::strip).toList();
    }

    static boolean recognizes(String text) {
        return text.contains(BIND_HEADER) || text.contains(PEM_HEADER);
    }

    PrivateKey read() throws KeyRequestException {
        int[] headers = IntStream.range(0, lines.size())
                .filter(i -> recognizes(lines.get(i)))
                .toArray();
        if (headers.length > 1) {
            throw rejected(headers[1], "a second key starts here (expected: one private key in each file)");
        }
        return lines.get(headers[0]).contains(BIND_HEADER) ? readBind() : readPem(headers[0]);
    }

    private KeyRequestException rejected(int index, String problem) {
        return new KeyRequestException(name + (index < 0 ? "" : ":" + (index + 1)) + ": " + problem);
    }

    private PrivateKey readPem(int header) throws KeyRequestException {
        if (!lines.get(header).equals(PKCS8_HEADER)) {
            throw rejected(
                    header,
                    "this is not an unencrypted PKCS #8 key (expected: " + PKCS8_HEADER
                            + "). Convert a private key with `openssl pkcs8 -topk8 -nocrypt`.");
        }
        int footer = lines.indexOf(PKCS8_FOOTER);
        if (footer < header) {
            throw rejected(header, "the key is incomplete (expected: " + PKCS8_FOOTER + ")");
        }
        var spec = new PKCS8EncodedKeySpec(decode(header, String.join("", lines.subList(header + 1, footer))));
        for (DnssecAlgorithm algorithm : DnssecAlgorithm.values()) {
            Optional<PrivateKey> key = generate(algorithm, spec);
            if (key.isPresent()) {
                return key.get();
            }
        }
        throw rejected(header, "the key is damaged or of another type (expected: RSA, P-256, P-384 or Ed25519)");
    }

    private PrivateKey readBind() throws KeyRequestException {
        if (find("Label") >= 0) {
            throw rejected(find("Label"), "the key is in a hardware module. Import only the public keys.");
        }
        int line = require("Algorithm");
        String number = value(line).replaceFirst("\\s.*", "");
        Optional<DnssecAlgorithm> known =
                number.matches("[0-9]{1,3}") ? DnssecAlgorithm.of(Integer.parseInt(number)) : Optional.empty();
        DnssecAlgorithm algorithm = known.orElseThrow(() -> rejected(
                line,
                "algorithm: " + number + " (expected: 8, 10, 13, 14 or 15)."
                        + " Change the algorithm at the previous provider, or import only the public keys."));
        KeySpec spec = switch (algorithm) {
            case RSASHA256, RSASHA512 ->
                new RSAPrivateCrtKeySpec(
                        number("Modulus"),
                        number("PublicExponent"),
                        number("PrivateExponent"),
                        number("Prime1"),
                        number("Prime2"),
                        number("Exponent1"),
                        number("Exponent2"),
                        number("Coefficient"));
            case ECDSAP256SHA256, ECDSAP384SHA384 ->
                new ECPrivateKeySpec(number("PrivateKey"), KeyPairs.curve(algorithm));
            case ED25519 -> new EdECPrivateKeySpec(NamedParameterSpec.ED25519, octets("PrivateKey"));
        };
        return generate(algorithm, spec)
                .orElseThrow(() -> rejected(line, "the key is not a valid one of algorithm " + number));
    }

    private static Optional<PrivateKey> generate(DnssecAlgorithm algorithm, KeySpec spec) {
        try {
            return Optional.of(KeyFactory.getInstance(algorithm.keyName()).generatePrivate(spec));
        } catch (GeneralSecurityException | RuntimeException _) {
            // The JDK's providers also throw unchecked exceptions for malformed numbers.
            return Optional.empty();
        }
    }

    private int find(String field) {
        return IntStream.range(0, lines.size())
                .filter(i -> lines.get(i).startsWith(field + ":"))
                .findFirst()
                .orElse(-1);
    }

    private int require(String field) throws KeyRequestException {
        int line = find(field);
        if (line < 0) {
            throw rejected(line, "the field " + field + " is missing");
        }
        return line;
    }

    private String value(int line) {
        return lines.get(line).substring(lines.get(line).indexOf(':') + 1).strip();
    }

    private BigInteger number(String field) throws KeyRequestException {
        return new BigInteger(1, octets(field));
    }

    private byte[] octets(String field) throws KeyRequestException {
        int line = require(field);
        return decode(line, value(line));
    }

    private byte[] decode(int line, String base64) throws KeyRequestException {
        try {
            return Base64.getDecoder().decode(base64);
        } catch (IllegalArgumentException _) {
            throw rejected(line, "the key is malformed (expected: Base64)");
        }
    }
}
