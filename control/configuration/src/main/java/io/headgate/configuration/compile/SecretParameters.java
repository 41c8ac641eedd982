package io.headgate.configuration.compile;

import io.headgate.configuration.model.AuthenticatorConfig;
import io.headgate.configuration.model.Configuration;
import io.headgate.configuration.model.NamedLimit;
import io.headgate.configuration.model.ObjectKind;
import io.headgate.configuration.model.RateLimitConfig.KeyPart;
import io.headgate.proxy.template.Variable;
import java.util.HashSet;
import java.util.Set;

/** Finds the query parameters that may carry credentials, and that the access log therefore masks. Stateless. */
final class SecretParameters {
    private SecretParameters() {}

    static Set<String> of(Configuration configuration) {
        Set<String> names = new HashSet<>();
        for (AuthenticatorConfig authenticator : configuration.all(ObjectKind.AUTHENTICATORS)) {
            names.addAll(authenticator.secretParameters());
        }
        for (NamedLimit limit : configuration.all(ObjectKind.LIMITS)) {
            for (KeyPart part : limit.keyParts()) {
                if (part instanceof KeyPart.Query(var name)) {
                    names.add(name);
                } else if (part instanceof KeyPart.Mapped mapped) {
                    names.addAll(mapped.value().arguments(Variable.PARAMETER));
                }
            }
        }
        return names;
    }
}
