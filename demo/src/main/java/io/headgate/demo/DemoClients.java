package io.headgate.demo;

/** Who sends requests while the demo plays, and says what came of them. */
interface DemoClients extends AutoCloseable {

    /** What was seen since the last call. */
    DemoTally take();

    /** Sends nothing more, and waits for the answers that are still to come. */
    @Override
    void close();
}
