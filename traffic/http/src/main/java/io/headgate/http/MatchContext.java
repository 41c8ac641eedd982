package io.headgate.http;

import java.util.function.Supplier;

/** The facts about a request that routes can test and that are not in its head. Valid during one lookup. */
public interface MatchContext {
    /** Returns the client's address, 4 or 16 bytes. */
    byte[] address();

    /** Returns a random number that is the same throughout the lookup. Only a {@link TextMatch} may use it. */
    default long randomBits() {
        return 0;
    }

    /** Returns the mark of the internal redirect that is being routed; empty if there is none. */
    default String mark() {
        return "";
    }

    /** Returns an object that the conditions of one lookup share, if the context keeps it; otherwise a new one. */
    default <T> T shared(Class<T> type, Supplier<T> create) {
        return create.get();
    }
}
