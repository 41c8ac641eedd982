package io.headgate.dns.dnssec;

import io.headgate.dns.wire.DnsName;
import io.headgate.dns.wire.OctetString;
import io.headgate.dns.wire.WireBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Base64;

/** The data of a DNSKEY record (RFC 4034, section 2), of any algorithm. */
public record DnsKey(int flags, int algorithm, OctetString publicKey) {
    /** The flags of a zone-signing key. */
    public static final int ZONE = 256;

    /** The flags of a key that DS records point to: a key-signing or combined key. */
    public static final int SECURE_ENTRY_POINT = 257;

    private static final int PROTOCOL = 3;

    /** Returns the wire format. */
    public OctetString data() {
        var data = new WireBuffer(4 + publicKey.length());
        data.u16(flags);
        data.u8(PROTOCOL);
        data.u8(algorithm);
        publicKey.appendTo(data);
        return OctetString.of(data.toByteArray());
    }

    /** Returns the key tag (RFC 4034, appendix B). Two keys may have the same. */
    public int tag() {
        byte[] data = data().toByteArray();
        int sum = 0;
        for (int i = 0; i < data.length; i++) {
            sum += (data[i] & 0xFF) << (i % 2 == 0 ? 8 : 0);
        }
        return (sum + (sum >>> 16)) & 0xFFFF;
    }

    /** Returns the DS record for this key, with SHA-256. */
    public DelegationSigner ds(DnsName apex) {
        return ds(apex, DelegationSigner.SHA_256, "SHA-256");
    }

    /** Returns whether a DS record of the zone points to this key; false for an unknown digest type. */
    public boolean matches(DnsName apex, DelegationSigner ds) {
        return switch (ds.digestType()) {
            case 1 -> ds.equals(ds(apex, ds.digestType(), "SHA-1"));
            case DelegationSigner.SHA_256 -> ds.equals(ds(apex));
            case 4 -> ds.equals(ds(apex, ds.digestType(), "SHA-384"));
            default -> false;
        };
    }

    private DelegationSigner ds(DnsName apex, int digestType, String digestName) {
        try {
            MessageDigest digest = MessageDigest.getInstance(digestName);
            digest.update(apex.toLowerCaseWire());
            return new DelegationSigner(
                    tag(), algorithm, digestType, OctetString.of(digest.digest(data().toByteArray())));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Returns the presentation format, such as {@code 257 3 13 mdsswUyr...}. */
    @Override
    public String toString() {
        return flags + " " + PROTOCOL + " " + algorithm + " "
                + Base64.getEncoder().encodeToString(publicKey.toByteArray());
    }
}
