package io.headgate.proxy.message;

/** Decides by its IP address whether a client is served. Immutable. */
public interface ClientAccess {
    /** Returns whether the client with this address of 4 or 16 bytes is served. */
    boolean allows(byte[] clientAddress);
}
