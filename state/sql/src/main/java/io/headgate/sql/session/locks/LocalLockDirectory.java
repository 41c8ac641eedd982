package io.headgate.sql.session.locks;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The claims of a node without a store. */
final class LocalLockDirectory implements LockDirectory {
    /** Shared by all sessions, and guarded by itself. */
    private final Map<AdvisoryKey, Map<LockDirectory, LockClaim>> claims;

    LocalLockDirectory(Map<AdvisoryKey, Map<LockDirectory, LockClaim>> claims) {
        this.claims = claims;
    }

    @Override
    public boolean tryPublish(LockClaim claim) {
        synchronized (claims) {
            boolean isFree = claims.getOrDefault(claim.key(), Map.of()).values().stream()
                    .noneMatch(other -> other.blocks(claim, claim.held()));
            if (isFree) {
                replace(claim);
            }
            return isFree;
        }
    }

    @Override
    public void replace(LockClaim claim) {
        synchronized (claims) {
            Map<LockDirectory, LockClaim> ofKey = claims.computeIfAbsent(claim.key(), _ -> new LinkedHashMap<>());
            if (claim.isEmpty()) {
                ofKey.remove(this);
            } else {
                ofKey.put(this, claim);
            }
            if (ofKey.isEmpty()) {
                claims.remove(claim.key());
            }
        }
    }

    @Override
    public List<LockClaim> claims() {
        synchronized (claims) {
            return claims.values().stream()
                    .flatMap(ofKey -> ofKey.values().stream())
                    .toList();
        }
    }

    @Override
    public boolean isIntact() {
        return true;
    }

    @Override
    public void withdrawAll() {
        synchronized (claims) {
            claims.values().forEach(ofKey -> ofKey.remove(this));
            claims.values().removeIf(Map::isEmpty);
        }
    }
}
