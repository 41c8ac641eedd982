package io.headgate.drill.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.drill.plan.RunbookStep;
import io.headgate.drill.plan.StepAction;
import io.headgate.drill.run.RunStateMachine.Effect;
import io.headgate.drill.run.RunStateMachine.Ending;
import io.headgate.drill.run.RunStateMachine.Input;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class RunStateMachineTest {
    private static final Duration LIMIT = Duration.ofMinutes(1);

    private final RunStateMachine machine = new RunStateMachine(List.of(
            RunbookStep.of("jobs", List.of(), new StepAction.Command(List.of("stop")), LIMIT),
            RunbookStep.of("promote", List.of("jobs"), new StepAction.Promote("orders"), LIMIT),
            RunbookStep.of("follow", List.of("promote"), new StepAction.Rejoin("orders"), LIMIT)));

    private List<Effect> take(Input input) {
        return machine.step(input, /* nowMillis= */ 0);
    }

    private static Input ended(String step, StepOutcome outcome) {
        return new Input.Ended(step, StepPhase.ACT, /* attempt= */ 1, outcome);
    }

    @Test
    void aGuardThatTripsEndsACommandThatHangs() {
        take(new Input.Taken("me", 1));
        assertThat(take(new Input.Tripped("an alarm"))).containsExactly(new Effect.Cease("jobs"));
        take(ended("jobs", new StepOutcome.Failed("interrupted")));
        assertThat(machine.ending()).isEqualTo(Ending.PUT_BACK);
    }

    @Test
    void aSiteThatIsGoneNeedNotFollow() {
        take(new Input.Taken("me", 1));
        take(ended("jobs", new StepOutcome.Done("")));
        take(new Input.Skipped("promote", "me"));
        take(ended("promote", new StepOutcome.Done("")));
        take(ended("follow", new StepOutcome.Failed("it is gone")));
        assertThat(machine.ending()).isNull();
        take(new Input.Skipped("follow", "me"));
        assertThat(machine.ending()).isEqualTo(Ending.DONE);
    }
}
