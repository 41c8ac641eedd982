package io.headgate.proxy.filter;

import io.headgate.proxy.message.HeaderEdits;
import java.util.List;

/**
 * The head of a response that is about to be written, from an endpoint or from Headgate itself. Valid only during
 * {@link ExchangeListener#onResponse}.
 */
public interface ResponseContext {
    int status();

    /**
     * Returns the value of each header line of that name, with the edits so far applied. Lines that the proxy adds on
     * writing are not included: framing, {@code Date}, the persistence cookie, a local response's {@code Content-Type}.
     */
    List<String> headers(String lowerCaseName);

    /** Edits the headers that the client gets. The edits apply after those of the route and of later filters. */
    void editHeaders(HeaderEdits edits);
}
