package io.headgate.proxy.upstream;

import io.headgate.libc.Errno;

/** Describes why a connection to an endpoint failed, in the same words for every transport. Stateless. */
public final class ConnectErrors {
    public static final String NO_ADDRESS = "The name has no address";
    public static final String TIMED_OUT = "Connection timed out";
    public static final String BACKLOG_FULL = "The socket's listen backlog is full";

    private ConnectErrors() {}

    /** Describes a socket's pending error, which is 0 if it is unknown. */
    public static String describe(int errno) {
        return errno == 0 ? "Connection failed" : Errno.message(errno).orElse("Error " + errno);
    }
}
