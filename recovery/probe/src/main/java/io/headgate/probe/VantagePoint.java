package io.headgate.probe;

import io.headgate.pki.TrustedCas;
import java.nio.file.Path;

/**
 * The network view of a probing client: how it resolves names and which CAs it trusts.
 *
 * @param names whom it asks where a name is
 * @param authority a PEM file of whom it trusts, or {@link TrustedCas#SYSTEM}; read at the first use of https
 */
public record VantagePoint(NameResolution names, Path authority) {
    /** As every program on this machine. */
    public static VantagePoint ofMachine() {
        return new VantagePoint(new NameResolution.OfMachine(), TrustedCas.SYSTEM);
    }

    /** The same trust, another place. */
    public VantagePoint with(NameResolution others) {
        return new VantagePoint(others, authority);
    }
}
