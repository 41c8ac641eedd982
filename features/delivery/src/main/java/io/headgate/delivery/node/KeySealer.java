package io.headgate.delivery.node;

import io.headgate.delivery.manage.SecretSealer;
import io.headgate.events.EventStoreRejection;
import io.headgate.fleet.secrets.SealingKeys;
import io.headgate.fleet.secrets.Secret;

/**
 * Seals secrets with one of a node's sealing keys, and unseals them with any. Immutable.
 *
 * @param keyId the key that seals
 */
public record KeySealer(SealingKeys keys, String keyId) implements SecretSealer {
    @Override
    public Sealed seal(String secret, String context) {
        SealingKeys.Sealed sealed = keys.seal(keyId, new Secret(secret), context);
        return new Sealed(sealed.keyId(), sealed.data());
    }

    @Override
    public String unseal(Sealed sealed, String context) {
        if (!keys.ids().contains(sealed.keyId())) {
            throw unusable(keys.file() + " lacks the sealing key " + sealed.keyId() + ". Copy the key from another"
                    + " node, or from the file that was saved with the store's backup.");
        }
        return keys.unseal(new SealingKeys.Sealed(sealed.keyId(), sealed.data()), context)
                .orElseThrow(() -> unusable("the signing secret is damaged, or its settings were changed in the store."
                        + " Check them, then rotate the secret with a grace period of 0s."))
                .pem();
    }

    private static EventStoreRejection unusable(String message) {
        return new EventStoreRejection(EventStoreRejection.Reason.UNSUPPORTED, message);
    }
}
