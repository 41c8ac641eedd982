package io.headgate.store;

/**
 * The result of applying a command: its slot, revision and response.
 *
 * @param revision the store's revision after it
 * @param slot the place in the log; etcd's raft index
 */
public record Reply(long slot, long revision, Response response) {}
