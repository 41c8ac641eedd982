package io.headgate.fleet.leader;

import io.headgate.configuration.error.Background;
import io.headgate.configuration.error.ConfigRefused;
import io.headgate.store.AbortedException;
import io.headgate.store.RefusedException;
import io.headgate.store.Unavailable;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * One node's part in a {@link FleetLoop}, as long as one connection to the store lasts: has the loop look, and act when
 * it is this node's turn. Confined to one thread.
 */
public final class LoopRunner<D> {
    private final FleetLoop<D> loop;
    private final String node;

    /** The last one that this node had; another may have it now. */
    private @Nullable Turn turn;

    public LoopRunner(FleetLoop<D> loop, String node) {
        this.loop = loop;
        this.node = node;
    }

    /**
     * Looks once.
     *
     * @param lease of this node
     */
    public void look(Sight sight, long lease) {
        // A mistake in one loop keeps neither the others from their work nor the node from its configuration. That the
        // store is out of reach is no mistake: whoever has connected to it has to know.
        var unreached = new AtomicReference<@Nullable RuntimeException>();
        boolean _ = Background.run("loop " + loop.name(), () -> {
            try {
                lookAndAct(sight, lease);
            } catch (Unavailable | AbortedException | RefusedException failed) {
                unreached.set(failed);
            }
        });
        RuntimeException failed = unreached.get();
        if (failed != null) {
            throw failed;
        }
    }

    private void lookAndAct(Sight sight, long lease) {
        List<D> decisions = loop.look(sight);
        // Nobody asks for the turn who has nothing to do: that would cost the store a question for each node and look.
        Turn taken = decisions.isEmpty() ? null : Turn.take(sight.store(), loop.name(), node, lease, sight.now());
        if (taken == null) {
            return;
        }
        turn = taken;
        for (D decision : decisions) {
            try {
                loop.act(decision, taken);
            } catch (ConfigRefused _) {
                // Somebody else has changed what this was decided by: the loop looks again soon.
            } catch (Turn.Over _) {
                return;
            }
        }
    }

    /** Leaves the loop to other nodes, until this one looks again. */
    public void rest() {
        Turn last = turn;
        turn = null;
        if (last != null) {
            last.giveBack();
        }
    }
}
