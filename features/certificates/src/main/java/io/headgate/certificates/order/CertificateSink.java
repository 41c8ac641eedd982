package io.headgate.certificates.order;

import io.headgate.certificates.model.Challenge;
import io.headgate.certificates.model.IssuedCertificate;
import io.headgate.fleet.secrets.Secret;

/** Receives what a node must serve. Called by one thread at a time, and must not block. */
public interface CertificateSink {
    /** Serves this certificate for the name, instead of any earlier one. */
    void serve(String name, IssuedCertificate certificate, Secret key);

    /** Stops serving a certificate for the name. */
    void withdraw(String name);

    /** Answers a challenge from now on. */
    void answer(Challenge challenge);

    /** Returns whether a DNS secondary, which a CA may query too, is not yet known to answer a challenge. */
    default boolean awaitsSecondaries(Challenge challenge) {
        return false;
    }

    /** Stops answering a challenge. */
    void forget(Challenge challenge);

    /** Reports that an attempt to obtain a certificate for the name has failed, so that no handshake waits for it. */
    void failed(String name);
}
