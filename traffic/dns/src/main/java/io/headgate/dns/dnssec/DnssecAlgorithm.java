package io.headgate.dns.dnssec;

import java.util.Arrays;
import java.util.Optional;

/** The algorithms that Headgate signs with. It generates only P-256 keys; the others are for imported zones. */
public enum DnssecAlgorithm {
    RSASHA256(8, "RSA", "SHA256withRSA"),
    RSASHA512(10, "RSA", "SHA512withRSA"),
    ECDSAP256SHA256(13, "EC", "SHA256withECDSAinP1363Format"),
    ECDSAP384SHA384(14, "EC", "SHA384withECDSAinP1363Format"),
    ED25519(15, "Ed25519", "Ed25519");

    private final int code;
    private final String keyName;
    private final String signatureName;

    DnssecAlgorithm(int code, String keyName, String signatureName) {
        this.code = code;
        this.keyName = keyName;
        this.signatureName = signatureName;
    }

    public static Optional<DnssecAlgorithm> of(int code) {
        return Arrays.stream(values()).filter(known -> known.code == code).findFirst();
    }

    public int code() {
        return code;
    }

    /** Returns the JDK's name of the key algorithm. */
    public String keyName() {
        return keyName;
    }

    /** Returns the JDK's name of the signature algorithm. */
    public String signatureName() {
        return signatureName;
    }
}
