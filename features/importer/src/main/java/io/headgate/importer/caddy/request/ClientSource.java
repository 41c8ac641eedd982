package io.headgate.importer.caddy.request;

import java.util.List;

/** The source of the client's address on a listener. */
public sealed interface ClientSource {
    ClientSource CONNECTION = new Connection();

    /** No proxy is trusted. */
    record Connection() implements ClientSource {}

    /** Caddy and Headgate both read it from X-Forwarded-For of the same proxies. */
    record Forwarded() implements ClientSource {}

    /**
     * Caddy takes the first address in other headers of the same proxies, which maps can do too.
     *
     * @param headers in lower case
     */
    record Headers(List<String> proxies, List<String> headers) implements ClientSource {}

    /** Caddy trusts proxies that the output does not list, or chooses among addresses in a way that maps cannot. */
    record Untranslated() implements ClientSource {}
}
