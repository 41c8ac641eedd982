package io.headgate.proxy.tls;

import java.util.function.Supplier;

/**
 * The hosts for which a connection may be used, given the certificate that the client has seen. It depends on names
 * alone, so a renewal does not change it.
 */
sealed interface CertificateScope {
    /** The scope of a client that sent no SNI name. */
    CertificateScope ANY = new Any();

    /** Returns whether the connection may be used for {@code host[from..to)}. */
    boolean includes(byte[] host, int from, int to);

    /** All hosts. */
    record Any() implements CertificateScope {
        @Override
        public boolean includes(byte[] host, int from, int to) {
            return true;
        }
    }

    /** The hosts for which a listener selects that certificate from its files. */
    record FromFile(CertificateSelector selector, int certificate) implements CertificateScope {
        @Override
        public boolean includes(byte[] host, int from, int to) {
            return selector.isFor(certificate, host, from, to);
        }
    }

    /** The hosts that the listener's current table allows. A connection thus keeps no replaced table in memory. */
    @SuppressWarnings("ArrayRecordComponent") // never compared or handed out
    record ByName(Supplier<ServerNameTable> current, byte[] serverName) implements CertificateScope {
        @Override
        public boolean includes(byte[] host, int from, int to) {
            return current.get().allows(serverName, host, from, to);
        }
    }

    /** The hosts that a managed certificate's name or wildcard covers. */
    record Managed(String name) implements CertificateScope {
        @Override
        public boolean includes(byte[] host, int from, int to) {
            int end = to > from && host[to - 1] == '.' ? to - 1 : to;
            int at = from;
            int compared = 0;
            if (name.startsWith("*.")) {
                compared = 1;
                while (at < end && host[at] != '.') {
                    at++;
                }
            }
            while (at < end && compared < name.length() && Character.toLowerCase(host[at]) == name.charAt(compared)) {
                at++;
                compared++;
            }
            return at == end && compared == name.length();
        }
    }
}
