package io.headgate.configuration.filter.access;

import io.headgate.proxy.message.CidrSet;
import io.headgate.proxy.message.ClientAccess;

/**
 * The client networks that one route or listener allows and denies. Routes that inherit a host's policy share its sets.
 *
 * @param allowsUnlisted whether a client that is in neither set is allowed
 */
public record AccessPolicy(CidrSet allowed, CidrSet denied, boolean allowsUnlisted) implements ClientAccess {
    /** Applies the most specific network that contains the client. A network that is in both sets is denied. */
    @Override
    public boolean allows(byte[] clientAddress) {
        int allowedLength = allowed.longestPrefix(clientAddress);
        int deniedLength = denied.longestPrefix(clientAddress);
        if (allowedLength == CidrSet.NO_MATCH && deniedLength == CidrSet.NO_MATCH) {
            return allowsUnlisted;
        }
        return allowedLength > deniedLength;
    }
}
