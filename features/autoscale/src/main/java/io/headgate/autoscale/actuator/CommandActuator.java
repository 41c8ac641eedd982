package io.headgate.autoscale.actuator;

import io.headgate.autoscale.control.ActuationStatus;
import io.headgate.autoscale.control.Actuator;
import io.headgate.autoscale.control.ScalingDecision;
import io.headgate.autoscale.control.ScalingDecision.Stage;
import io.headgate.autoscale.control.ScalingPlan;
import io.headgate.configuration.model.ScalingConfig.Actuator.Exec;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Applies each scaling decision by running a user-defined command once. A leader on another node runs the command
 * again if it cannot know that it finished. Confined to the controller thread.
 */
public final class CommandActuator implements Actuator {
    private final Path folder;
    private final CommandLedger ledger;
    private final BiPredicate<ScalingPlan, ScalingDecision> isReady;
    private final BiFunction<ScalingPlan, ScalingDecision, @Nullable Integer> readyReplicas;
    private final Runnable changed;
    private ScalingPlan plan;
    private Exec command;
    /**
     * Creates the actuator without running a command.
     *
     * @param folder the directory against which the command's programs and files are resolved
     * @param isReady tests whether a decision's replicas are serving, as far as that can be determined
     * @param readyReplicas the smallest size that keeps every healthy replica; null if their health is unknown
     * @param changed run when a command has exited; must not block
     */
    public CommandActuator(
            ScalingPlan plan,
            Exec command,
            Path folder,
            CommandLedger ledger,
            BiPredicate<ScalingPlan, ScalingDecision> isReady,
            BiFunction<ScalingPlan, ScalingDecision, @Nullable Integer> readyReplicas,
            Runnable changed) {
        this.plan = plan;
        this.command = command;
        this.folder = folder;
        this.ledger = ledger;
        this.isReady = isReady;
        this.readyReplicas = readyReplicas;
        this.changed = changed;
    }

    @Override
    public boolean become(ScalingPlan next) {
        if (next.config().actuator() instanceof Exec its) {
            plan = next;
            command = its;
            return true;
        }
        return false;
    }

    @Override
    public ActuationStatus follow(ScalingDecision order) {
        if (!order.isUnderWay()) {
            return ActuationStatus.DONE;
        }
        CommandLedger.Entry result = ledger.run(plan.name(), order.number(), () -> begin(order));
        if (!result.hasEnded()) {
            return ActuationStatus.WORKING;
        }
        if (result.problem() != null) {
            return new ActuationStatus.Failed(result.problem());
        }
        return order.stage() != Stage.GROWING || isReady.test(plan, order)
                ? ActuationStatus.DONE
                : new ActuationStatus.Working("", readyReplicas.apply(plan, order));
    }

    private ScalingCommandRun begin(ScalingDecision order) {
        String from = Integer.toString(order.before());
        String to = Integer.toString(order.size());
        List<String> words = command.command().stream()
                .map(word -> word.replace("{from}", from).replace("{to}", to))
                .toList();
        return new ScalingCommandRun(
                LocalReplicaHost.program(words, folder),
                folder,
                Map.of(
                        "HEADGATE_SCALING",
                        plan.name(),
                        "HEADGATE_FROM",
                        from,
                        "HEADGATE_TO",
                        to,
                        "HEADGATE_ORDER",
                        Long.toString(order.number())),
                command.timeout(),
                changed);
    }

    @Override
    public Integer found() {
        return plan.config().least();
    }

    @Override
    public void close() {
        ledger.forget(plan.name());
    }
}
