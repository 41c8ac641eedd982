package io.headgate.dns.dnssec;

import org.jspecify.annotations.Nullable;

/** The place for the signatures of one RRset, in a {@link SignatureTable} or a {@link SignatureCache}. Thread-safe. */
public interface SignatureSlot {
    /** Returns null unless it has signatures that may be served. */
    @Nullable
    Signatures get(long nowEpochSecond);

    /** Stores and returns signatures. */
    Signatures put(byte[] records, long nowEpochSecond);
}
