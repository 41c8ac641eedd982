package io.headgate.handover;

import static io.headgate.property.Generators.booleans;
import static io.headgate.property.Generators.integers;
import static io.headgate.property.Generators.sampledFrom;
import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.handover.HandoverStateMachine.Effect;
import io.headgate.handover.HandoverStateMachine.Input;
import io.headgate.handover.HandoverStateMachine.State;
import io.headgate.property.HegelTest;
import io.headgate.property.TestCase;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class HandoverStateMachineTest {
    private static final Input GREETED = new Input.Greeted(HandoverLink.FORMAT, 4711);
    private static final List<Input> WITHOUT_MEMBER = List.of(GREETED, new Input.Serves(), new Input.HasAll());
    private static final List<Input> WITH_MEMBER =
            List.of(GREETED, new Input.Serves(), new Input.HasAll(), new Input.HasMember());

    /** The old process, as effects leave it. */
    private static final class OldProcess {
        final List<Effect> all = new ArrayList<>();
        boolean hasStartedAnother;
        boolean isHeld;
        boolean readsDatagrams = true;
        boolean hasMember = true;
        boolean hasLeft;

        void carryOut(List<Effect> effects) {
            for (Effect effect : effects) {
                assertThat(hasLeft).as("left before " + effect).isFalse();
                all.add(effect);
                switch (effect) {
                    case Effect.Start() -> hasStartedAnother = true;
                    case Effect.HoldConfiguration() -> isHeld = true;
                    case Effect.GiveSockets() -> assertThat(isHeld).isTrue();
                    case Effect.GiveSessions() -> readsDatagrams = false;
                    case Effect.Leave(var process) -> {
                        assertThat(process).isEqualTo(4711);
                        hasLeft = true;
                    }
                    case Effect.GiveMember() -> hasMember = false;
                    case Effect.TakeMemberBack() -> {
                        // One process at a time can have it.
                        assertThat(hasStartedAnother).isFalse();
                        hasMember = true;
                    }
                    case Effect.TakeSessionsBack() -> readsDatagrams = true;
                    case Effect.FreeConfiguration() -> isHeld = false;
                    case Effect.EndNewProcess() -> hasStartedAnother = false;
                    case Effect.GiveUp(var why) -> assertThat(why).isNotBlank();
                }
            }
        }

        boolean isAsBefore() {
            return !hasStartedAnother && !isHeld && readsDatagrams && hasMember && !hasLeft;
        }
    }

    @Test
    void theOldProcessLeavesWhenTheNewOneHasAll() {
        var handover = new HandoverStateMachine(/* hasMember= */ true);
        var old = new OldProcess();
        old.carryOut(handover.begin(0));
        for (Input input : WITH_MEMBER) {
            assertThat(old.hasLeft).isFalse();
            old.carryOut(handover.step(input, 1));
        }

        assertThat(old.hasLeft).isTrue();
        assertThat(handover.state()).isEqualTo(State.OVER);
    }

    /** Whatever goes wrong, at whichever step, and however late. */
    @HegelTest
    void eitherTheNewProcessServesOrAllIsAsBefore(TestCase tc) {
        boolean hasMember = tc.draw(booleans(), "member");
        var handover = new HandoverStateMachine(hasMember);
        var old = new OldProcess();
        long nowNanos = tc.draw(integers(-1000, 1000), "start");
        old.carryOut(handover.begin(nowNanos));
        for (Input next : hasMember ? WITH_MEMBER : WITHOUT_MEMBER) {
            nowNanos += tc.draw(integers(0, 15), "seconds") * 1_000_000_000L;
            String trouble = tc.draw(
                    sampledFrom("none", "none", "none", "fails", "stopped", "late", "repeats", "other format"),
                    "trouble");
            Input input = switch (trouble) {
                case "fails" -> new Input.Failed("it broke");
                case "stopped" -> new Input.Stopped();
                case "late" -> {
                    nowNanos += HandoverStateMachine.START_PATIENCE.toNanos();
                    yield new Input.Tick();
                }
                case "repeats" -> GREETED;
                case "other format" -> new Input.Greeted(HandoverLink.FORMAT + 1, 4711);
                default -> next;
            };
            old.carryOut(handover.step(new Input.Tick(), nowNanos));
            old.carryOut(handover.step(input, nowNanos));
            assertThat(old.isAsBefore()).isEqualTo(handover.state() == State.FAILED);
            assertThat(old.hasLeft).isEqualTo(handover.state() == State.OVER);
        }
        boolean isOver = handover.isOver();
        assertThat(old.all.stream().filter(Effect.GiveUp.class::isInstance)).hasSize(isOver && !old.hasLeft ? 1 : 0);
        if (isOver) {
            assertThat(handover.step(new Input.Failed("afterwards"), nowNanos)).isEmpty();
        }
    }

    @Test
    void aNewProcessHasTheTimeThatEachStepNeeds() {
        var handover = new HandoverStateMachine(/* hasMember= */ false);
        handover.begin(0);
        long almost = HandoverStateMachine.START_PATIENCE.toNanos() - 1;
        assertThat(handover.step(new Input.Tick(), almost)).isEmpty();
        assertThat(handover.step(GREETED, almost)).isNotEmpty();
        assertThat(handover.step(new Input.Tick(), almost + HandoverStateMachine.PREPARE_PATIENCE.toNanos() - 1))
                .isEmpty();
        assertThat(handover.step(new Input.Tick(), almost + HandoverStateMachine.PREPARE_PATIENCE.toNanos()))
                .contains(new Effect.EndNewProcess());
    }
}
