package io.headgate.replica;

/** Generates a unique number for each request to Paxos. Confined to the replica's thread. */
final class RequestTags {
    private long last;

    long next() {
        return ++last;
    }
}
