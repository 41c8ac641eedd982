package io.headgate.configuration.filter;

import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.headgate.configuration.ConfigReader;
import io.headgate.configuration.ConfigResult;
import io.headgate.configuration.filter.spi.FilterPosition;
import io.headgate.configuration.filter.spi.FilterProvider;
import io.headgate.configuration.model.Configuration;
import java.util.List;
import org.junit.jupiter.api.Test;

class FilterProvidersTest {
    private record Provider(FilterPosition position) implements FilterProvider {
        @Override
        public Factory prepare(Configuration configuration) {
            return Factory.NONE;
        }
    }

    @Test
    void aSecondProviderCannotDisplaceAuthentication() {
        var valid = (ConfigResult.Valid) ConfigReader.read("front.yaml", """
                listeners: { web: { bind: "127.0.0.1:8080" } }
                hosts: { "*": { routes: [{ respond: { status: 204 } }] } }
                """);
        var provider = new Provider(FilterPosition.AUTH);

        assertThatIllegalArgumentException()
                .isThrownBy(() -> FilterTypes.factories(valid.configuration(), List.of(provider, provider)))
                .withMessageContaining("AUTH");
    }
}
