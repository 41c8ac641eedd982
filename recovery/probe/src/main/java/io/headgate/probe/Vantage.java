package io.headgate.probe;

import io.headgate.pki.Authorities;
import java.nio.file.Path;

/**
 * Where a client stands.
 *
 * @param names whom it asks where a name is
 * @param authority a PEM file of whom it trusts, or {@link Authorities#SYSTEM}; read at the first use of https
 */
public record Vantage(Names names, Path authority) {
    /** As every program on this machine. */
    public static Vantage ofMachine() {
        return new Vantage(new Names.OfMachine(), Authorities.SYSTEM);
    }

    /** The same trust, another place. */
    public Vantage with(Names others) {
        return new Vantage(others, authority);
    }
}
