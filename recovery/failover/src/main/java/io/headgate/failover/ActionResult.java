package io.headgate.failover;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;

/**
 * The result of a successful data store action, such as a fence or a promotion, with its evidence.
 *
 * @param wasDone whether it was found done, by an earlier call, so that this one changed nothing
 * @param position how far the site has come; what that means, each action says. Null where it is not known
 * @param said for people: {@code east has stopped cleanly}
 * @param evidence what was seen, by name
 */
public record ActionResult(
        boolean wasDone, @Nullable ReplicationPosition position, String said, SequencedMap<String, String> evidence) {
    public ActionResult {
        evidence = Collections.unmodifiableSequencedMap(new LinkedHashMap<>(evidence));
    }

    /** An action that has changed something, without a position or evidence. */
    public static ActionResult of(String said) {
        return new ActionResult(/* wasDone= */ false, /* position= */ null, said, new LinkedHashMap<>());
    }

    /** Appends remarks to the description. */
    public ActionResult and(List<String> remarks) {
        return remarks.isEmpty()
                ? this
                : new ActionResult(wasDone, position, said + "; " + String.join("; ", remarks), evidence);
    }
}
