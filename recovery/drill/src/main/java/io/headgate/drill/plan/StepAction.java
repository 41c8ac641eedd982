package io.headgate.drill.plan;

import io.headgate.probe.HttpStep;
import java.time.Duration;
import java.util.List;

/**
 * The operation that a runbook step performs, such as draining a site or promoting a data store. Every action is
 * idempotent, because it may be repeated after a runner crashes. "From" and "to" are the sites of the run, which a
 * failback reverses.
 */
public sealed interface StepAction {
    /** The word by which plans name it. */
    String word();

    /** Clients leave the old site by DNS, one after the other; a zero duration: all at once. */
    record Drain(Duration over) implements StepAction {
        @Override
        public String word() {
            return "drain";
        }
    }

    /**
     * A share of the old site's clients goes to the new one.
     *
     * @param percent {@code 0..100}
     * @param before the share until then, to which it returns when this is undone
     */
    record Shift(int percent, int before) implements StepAction {
        @Override
        public String word() {
            return "shift";
        }
    }

    /** Scales the target site's pools for the load that the run moves. Only the runbook adds it; a plan cannot. */
    record ScaleUp() implements StepAction {
        @Override
        public String word() {
            return "scale";
        }
    }

    /** Time passes, such as that for which resolvers keep answers. */
    record Wait(Duration time) implements StepAction {
        @Override
        public String word() {
            return "wait";
        }
    }

    /** A data store takes no more writes at the old site. */
    record Fence(String store) implements StepAction {
        @Override
        public String word() {
            return "fence";
        }
    }

    /** A data store takes writes at the new site. Undone only as long as it has taken none. */
    record Promote(String store) implements StepAction {
        @Override
        public String word() {
            return "promote";
        }
    }

    /**
     * The copy that takes no writes follows the one that does, and what only it had is gone. After a promotion there is
     * no way back from this.
     */
    record Rejoin(String store) implements StepAction {
        @Override
        public String word() {
            return "rejoin";
        }
    }

    /** Journeys work at the new site. */
    record Verify(List<String> journeys) implements StepAction {
        public Verify {
            journeys = List.copyOf(journeys);
        }

        @Override
        public String word() {
            return "verify";
        }
    }

    /** A program runs, and ends with 0. */
    record Command(List<String> arguments) implements StepAction {
        public Command {
            arguments = List.copyOf(arguments);
        }

        @Override
        public String word() {
            return "command";
        }
    }

    /** A request is answered as expected. */
    record Call(HttpStep request) implements StepAction {
        @Override
        public String word() {
            return "http";
        }
    }

    /** A person says yes. */
    record Confirm(String question) implements StepAction {
        @Override
        public String word() {
            return "confirm";
        }
    }
}
