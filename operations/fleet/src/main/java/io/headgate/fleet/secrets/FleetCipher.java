package io.headgate.fleet.secrets;

import java.security.GeneralSecurityException;

/** Closes texts so that only nodes of one store can write and read them: they share a secret. Any thread. */
public interface FleetCipher {
    /**
     * Closes a text for the other nodes.
     *
     * @throws NullPointerException if the node has no secret yet, as before its first configuration
     */
    byte[] close(byte[] text);

    /**
     * Opens what another node has closed.
     *
     * @throws GeneralSecurityException if it was closed by no secret that is good now
     */
    byte[] open(byte[] closed) throws GeneralSecurityException;
}
