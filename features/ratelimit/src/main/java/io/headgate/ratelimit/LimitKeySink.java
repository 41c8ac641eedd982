package io.headgate.ratelimit;

import io.headgate.limit.SecretHash;

/** Receives the parts of a rate limit key, as bytes that still belong to the request. */
public interface LimitKeySink {
    /** A client's address: 4 octets, or the network that is the first 8 of 16. */
    void address(byte[] address, int length);

    /** What means the same in capitals. */
    void host(byte[] octets, int from, int to);

    /** Adds a value that is safe to display. */
    void text(byte[] octets, int from, int to);

    /** Adds a value that may contain credentials. */
    void secret(byte[] octets, int from, int to);

    /** Makes the number of them that the key is counted by. Confined to one thread. */
    record Hashing(SecretHash hash) implements LimitKeySink {
        @Override
        public void address(byte[] address, int length) {
            hash.add(address, 0, length);
        }

        @Override
        public void host(byte[] octets, int from, int to) {
            hash.addLowerCase(octets, from, to);
        }

        @Override
        public void text(byte[] octets, int from, int to) {
            hash.add(octets, from, to);
        }

        @Override
        public void secret(byte[] octets, int from, int to) {
            hash.add(octets, from, to);
        }
    }
}
