package io.headgate.consensus;

/** A client operation on a simulated cluster: an access to the replicated register, or a membership change. */
sealed interface ClusterOperation {
    record Read() implements ClusterOperation {}

    record Write(int value) implements ClusterOperation {}

    /** Makes a node a learner, a learner a voter, and a voter nothing. */
    record Change(int node) implements ClusterOperation {}

    /** Makes a node lead. */
    record Transfer(int node) implements ClusterOperation {}
}
