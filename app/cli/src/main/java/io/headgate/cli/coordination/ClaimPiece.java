package io.headgate.cli.coordination;

import io.headgate.coordination.NamedGuarantee;
import io.headgate.coordination.NamedSpecification;
import io.headgate.coordination.ReplicaSearch;
import java.util.List;

/** The object that a claim is about. */
sealed interface ClaimPiece {
    /** Returns the promises that it can make, strictest first. */
    List<NamedGuarantee> promises();

    /**
     * One of the built-in objects.
     *
     * @param size as the file has it, such as 100 seats; a search may use smaller ones
     */
    record BuiltIn(NamedSpecification kind, int size) implements ClaimPiece {
        @Override
        public List<NamedGuarantee> promises() {
            return kind.promises();
        }
    }

    /**
     * An object that the file defines.
     *
     * @param mayAddOperations whether the claim leaves this bound to the search; likewise {@code mayAddProcesses}
     * @param place the position and key of the claim, as messages begin
     */
    record Defined(
            ObjectDefinition object,
            ReplicaSearch.StartBounds starts,
            boolean mayAddOperations,
            boolean mayAddProcesses,
            String place)
            implements ClaimPiece {
        @Override
        public List<NamedGuarantee> promises() {
            return object.promises();
        }
    }
}
