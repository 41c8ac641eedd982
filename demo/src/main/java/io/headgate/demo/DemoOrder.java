package io.headgate.demo;

/** What signals, keys, the control port and background threads ask of the demo's own thread. */
sealed interface DemoOrder {

    /** Ends the demo. */
    record Stop() implements DemoOrder {}

    /** Kills what runs, or revives what does not, by the user's wish. */
    record Toggle(DemoPart part) implements DemoOrder {}

    /** Shows a line. */
    record Say(String line) implements DemoOrder {}
}
