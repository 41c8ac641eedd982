package io.headgate.drill.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.drill.plan.Action;
import io.headgate.drill.plan.Step;
import io.headgate.drill.run.RunMachine.Effect;
import io.headgate.drill.run.RunMachine.Ending;
import io.headgate.drill.run.RunMachine.Input;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class RunMachineTest {
    private static final Duration LIMIT = Duration.ofMinutes(1);

    private final RunMachine machine = new RunMachine(List.of(
            Step.of("jobs", List.of(), new Action.Command(List.of("stop")), LIMIT),
            Step.of("promote", List.of("jobs"), new Action.Promote("orders"), LIMIT),
            Step.of("follow", List.of("promote"), new Action.Rejoin("orders"), LIMIT)));

    private List<Effect> take(Input input) {
        return machine.step(input, /* nowMillis= */ 0);
    }

    private static Input ended(String step, Outcome outcome) {
        return new Input.Ended(step, Part.ACT, /* attempt= */ 1, outcome);
    }

    @Test
    void aGuardThatTripsEndsACommandThatHangs() {
        take(new Input.Taken("me", 1));
        assertThat(take(new Input.Tripped("an alarm"))).containsExactly(new Effect.Cease("jobs"));
        take(ended("jobs", new Outcome.Failed("interrupted")));
        assertThat(machine.ending()).isEqualTo(Ending.PUT_BACK);
    }

    @Test
    void aSiteThatIsGoneNeedNotFollow() {
        take(new Input.Taken("me", 1));
        take(ended("jobs", new Outcome.Done("")));
        take(new Input.Skipped("promote", "me"));
        take(ended("promote", new Outcome.Done("")));
        take(ended("follow", new Outcome.Failed("it is gone")));
        assertThat(machine.ending()).isNull();
        take(new Input.Skipped("follow", "me"));
        assertThat(machine.ending()).isEqualTo(Ending.DONE);
    }
}
