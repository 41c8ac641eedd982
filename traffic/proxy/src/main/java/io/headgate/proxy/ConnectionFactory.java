package io.headgate.proxy;

/** Creates the protocol handlers of one worker's upstream connections. They are not connected yet. */
interface ConnectionFactory {
    ExclusiveConnection exclusive(Upstream upstream);

    MultiplexedConnection multiplexed(Upstream upstream);
}
