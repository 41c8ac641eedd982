package io.headgate.sql.activity;

/** The part of a statement's context that knows the node's sessions. */
public interface ActivityContext {
    SessionRegistry sessions();

    /** Returns the statement's own session. */
    SessionActivity activity();
}
