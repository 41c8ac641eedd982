package io.headgate.proxy.upstream;

/** Creates the protocol handlers of one worker's upstream connections. They are not connected yet. */
public interface ConnectionFactory {
    ExclusiveConnection exclusive(ExclusiveConnections upstream);

    MultiplexedConnection multiplexed(MultiplexedConnections upstream);
}
