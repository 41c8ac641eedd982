package io.headgate.proxy.template;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.proxy.filter.AuthenticatedUser;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class UserValuesTest {
    private static @Nullable String expand(String template, AuthenticatedUser user) {
        return Template.parse(template, Template.Kind.HEADER)
                .expand(new Expansion(reference -> VariableValues.ofUser(reference, user)));
    }

    @Test
    void aNameCanNeitherEndItsHeaderNorBeTrimmedToAnother() {
        assertThat(expand("${auth.user}", new AuthenticatedUser(" a b\r\nx: \u010a ", Map.of())))
                .isEqualTo("%20a b%0D%0Ax: \u00c4\u008a%20");
    }

    @Test
    void theValuesOfAClaimAreJoinedByCommas() {
        var user = new AuthenticatedUser("", Map.of("realm.Roles", List.of("admin", "dev")));

        assertThat(expand("${auth.claim.realm.Roles};${auth.claim.absent}", user))
                .isEqualTo("admin,dev;");
    }
}
