package io.headgate.cli.coordination;

import java.util.List;

/** Reads and checks claims for tests. */
final class Claims {
    private Claims() {}

    static List<CoordinationClaim> read(String yaml) {
        return switch (ClaimsFile.read("claims.yaml", yaml)) {
            case ClaimsFile.Result.Valid(var claims) -> claims;
            case ClaimsFile.Result.Invalid(var problems) -> throw new AssertionError(problems + " in\n" + yaml);
        };
    }

    static ClaimFinding check(CoordinationClaim claim) {
        return ClaimFinding.of(claim, /* searchesAlways= */ true, _ -> {});
    }
}
