package io.headgate.drill.run;

/**
 * An operator's instruction to a drill run, which may be executing on another machine: confirm, decline, skip or stop.
 *
 * @param what {@link #YES}, {@link #NO}, {@link #SKIP} or {@link #STOP}
 * @param step that it is about; empty for {@link #STOP}
 * @param by who has said it
 */
public record OperatorSignal(String what, String step, String by) {
    /** The answer to a step that asks. */
    public static final String YES = "yes";
    /** Likewise. */
    public static final String NO = "no";
    /** The step counts as done. */
    public static final String SKIP = "skip";
    /** Everything is to be put back. */
    public static final String STOP = "stop";
}
