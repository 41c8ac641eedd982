package io.headgate.demo;

/** What signals, keys, the control port and background threads ask of the demo's own thread. */
sealed interface DemoRequest {

    /** Ends the demo. */
    record Stop() implements DemoRequest {}

    /** Kills what runs, or revives what does not, by the user's wish. */
    record Toggle(DemoPart part) implements DemoRequest {}

    /** Shows a line. */
    record Say(String line) implements DemoRequest {}
}
