package io.headgate.ratelimit;

import io.headgate.configuration.model.LimitConfig.KeyPart;
import io.headgate.fleet.quota.ShareLimits;
import io.headgate.limit.Bans;
import io.headgate.limit.Tokens;
import java.util.stream.Collectors;

/** Copies the state of running limits into a {@link LimitSnapshot} and back. */
final class LimitStates {
    /** Whether the tokens of global limits are copied. Unlike used tokens and bans, they must have only one owner. */
    enum Ownership {
        MOVED,
        KEPT
    }

    private LimitStates() {}

    static LimitSnapshot.Limit save(Plan plan, ShareLimits shares, Ownership ownership, long nowNanos) {
        Tokens tokens = switch (plan.quotas()) {
            case Quotas.Local local -> local.tables().used(nowNanos);
            case Quotas.Global(var limit) ->
                ownership == Ownership.MOVED ? shares.tokens(limit, nowNanos) : Tokens.NONE;
        };
        Bans bans = plan.quotas().bans();
        return new LimitSnapshot.Limit(identity(plan), tokens, bans == null ? Bans.Saved.NONE : bans.save(nowNanos));
    }

    /** Merges saved state into a limit. A key that both know keeps the fewer tokens and the longer ban. */
    static void restore(
            LimitSnapshot.Limit saved,
            Plan plan,
            ShareLimits shares,
            Ownership ownership,
            long ageNanos,
            long nowNanos) {
        if (!saved.identity().equals(identity(plan))) {
            return;
        }
        switch (plan.quotas()) {
            case Quotas.Local local -> local.tables().restore(saved.tokens(), ageNanos, nowNanos);
            case Quotas.Global(var limit) ->
                shares.restore(limit, ownership == Ownership.MOVED ? saved.tokens() : Tokens.NONE, ageNanos, nowNanos);
        }
        Bans bans = plan.quotas().bans();
        if (bans != null) {
            bans.restore(saved.bans(), ageNanos, nowNanos);
        }
    }

    /** The key of a global limit may change without a loss of its tokens. */
    private static String identity(Plan plan) {
        return plan.shared() != null
                ? "global"
                : "node " + plan.config().key().stream().map(KeyPart::written).collect(Collectors.joining(" "));
    }
}
