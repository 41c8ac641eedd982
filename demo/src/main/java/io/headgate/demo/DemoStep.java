package io.headgate.demo;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * One step of the demo's script: the parts that are down from a given time, a description, and the expected outcome.
 *
 * @param atPercent when it begins, in percent of the script's time
 * @param name what the summary calls it
 * @param words what to watch
 * @param down parts that are stopped; all others run
 * @param carrying backends, or sites by any of their backends, that have to answer at the end of the step
 * @param idle backends or sites that must not
 * @param cutOff the site whose clients may lose requests, because it goes away here; empty for none
 * @param isChange whether the configuration is changed
 */
record DemoStep(
        int atPercent,
        String name,
        String words,
        Set<String> down,
        List<String> carrying,
        List<String> idle,
        String cutOff,
        boolean isChange) {

    private static final Set<String> EAST = Set.of("east", "east-1", "east-2");

    static final List<DemoStep> SCRIPT = List.of(
            new DemoStep(
                    0,
                    "all up",
                    "all is up: DNS sends each client to its own site, and work stays there",
                    Set.of(),
                    List.of("east-1", "east-2", "west-1", "west-2"),
                    List.of(),
                    "",
                    /* isChange= */ false),
            new DemoStep(
                    14,
                    "east-1 stopped",
                    "east-1 stopped: watch its share go to 0, and west help the one that is left",
                    Set.of("east-1"),
                    List.of("east-2", "west"),
                    List.of("east-1"),
                    "",
                    /* isChange= */ false),
            new DemoStep(
                    30,
                    "east cut off",
                    "the whole site east is gone, its node too: watch DNS send its clients to west",
                    EAST,
                    List.of("west-1", "west-2"),
                    List.of("east"),
                    "east",
                    /* isChange= */ false),
            new DemoStep(
                    46,
                    "changed without east",
                    "west and the witness are two of three, so the configuration can be changed meanwhile",
                    EAST,
                    List.of("west-1", "west-2"),
                    List.of("east"),
                    "",
                    /* isChange= */ true),
            new DemoStep(
                    60,
                    "east is back",
                    "east is back: it takes the change over, and its clients come home",
                    Set.of(),
                    List.of("east-1", "east-2", "west-1", "west-2"),
                    List.of(),
                    "",
                    /* isChange= */ false));

    DemoStep {
        down = Set.copyOf(down);
        carrying = List.copyOf(carrying);
        idle = List.copyOf(idle);
    }

    /**
     * Compares with what was seen at the end of the step.
     *
     * @return what is not as promised, in words; empty if all is
     */
    List<String> broken(DemoTally seen) {
        var broken = new ArrayList<String>();
        for (String name : carrying) {
            if (seen.answers(name) == 0) {
                broken.add(name + " answered nothing (expected: a share)");
            }
        }
        for (String name : idle) {
            if (seen.answers(name) > 0) {
                broken.add(name + " answered " + seen.answers(name) + " times (expected: 0)");
            }
        }
        return broken;
    }
}
