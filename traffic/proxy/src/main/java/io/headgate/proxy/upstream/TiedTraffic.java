package io.headgate.proxy.upstream;

/** A request, connection or session that may be tied to a data store. Confined to one event loop. */
public interface TiedTraffic {
    /** Leaves its endpoint if its tie no longer allows it. Does nothing if it is untied or has ended. */
    void followWriter();

    /** Returns whether it is tied to a data store. */
    default boolean mayHaveToLeave() {
        return false;
    }

    /** Returns whether it waits for a connection that another request could free. */
    default boolean awaitsConnection() {
        return false;
    }
}
