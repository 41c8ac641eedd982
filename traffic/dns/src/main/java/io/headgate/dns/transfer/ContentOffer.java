package io.headgate.dns.transfer;

import java.util.Objects;

/**
 * The content of a zone at one node, as far as the choice of a serial needs it. Stored as JSON.
 *
 * @param ownSerial the serial that the zone would have without transfers
 * @param isSerialWritten whether an operator has chosen that serial
 */
public record ContentOffer(String digest, long ownSerial, boolean isSerialWritten, boolean isSigned) {
    public ContentOffer {
        Objects.requireNonNull(digest);
    }
}
