package io.headgate.simulation;

import java.util.EnumSet;
import java.util.Set;

/** A register whose nodes respond before they have synced, with slow disks and occasional power failures. */
public final class ForgetfulRegisterScenario extends RegisterScenario {
    /** One that a campaign can make. */
    public ForgetfulRegisterScenario() {
        super(Set.of(Flaw.ANSWERS_BEFORE_SYNC), EnumSet.of(FaultKind.CRASH, FaultKind.SLOW_SYNC));
    }
}
