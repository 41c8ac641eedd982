package io.headgate.autoscale.control;

/** How an {@link Order} stands with who carries it out. */
public sealed interface Standing {
    Standing WORKING = new Working("");
    Standing DONE = new Done();

    /**
     * It is under way.
     *
     * @param obstacle why it takes its time; empty if nobody knows
     */
    record Working(String obstacle) implements Standing {}

    /** As many replicas serve as there are to be, and no others run. */
    record Done() implements Standing {}

    /** It has come to nothing. */
    record Failed(String why) implements Standing {}

    /**
     * Somebody else decides about the size.
     *
     * @param size that there is because of that
     */
    record Contested(String by, int size) implements Standing {}
}
