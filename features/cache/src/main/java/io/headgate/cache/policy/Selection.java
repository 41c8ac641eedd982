package io.headgate.cache.policy;

/** The form in which a stored response answers a request's conditions and range. */
public sealed interface Selection {
    /** The stored status and the whole body. */
    record Whole() implements Selection {
        public static final Whole INSTANCE = new Whole();
    }

    /** Status 304. */
    record NotModified() implements Selection {}

    /** Status 206 with the bytes {@code from..to - 1}. */
    record Part(long from, long to) implements Selection {}

    /** Status 416. */
    record Unsatisfiable() implements Selection {}
}
