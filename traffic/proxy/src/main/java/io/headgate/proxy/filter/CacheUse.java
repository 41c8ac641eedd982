package io.headgate.proxy.filter;

import org.jspecify.annotations.Nullable;

/** The response cache's account of one request. It is final once the response phase begins. */
public interface CacheUse {
    CacheOutcome outcome();

    /** Returns the code of the reason for a bypass, or for which the response was not stored; otherwise null. */
    @Nullable
    String detail();
}
