package io.headgate.rollout.impact;

import io.headgate.fleet.config.ConfigRepository;
import io.headgate.store.Bytes;
import io.headgate.store.KeyRange;

/** The store keys of surveys; the package documentation describes them. Stateless. */
final class SurveyKeys {
    private static final String REQUESTS_ROOT = ConfigRepository.ROLLOUT_ROOT + "survey/";
    private static final String FINDINGS_ROOT = "/headgate/config/findings/";

    static final KeyRange REQUESTS = KeyRange.prefix(Bytes.of(REQUESTS_ROOT));

    private SurveyKeys() {}

    static Bytes request(String id) {
        return Bytes.of(REQUESTS_ROOT + id);
    }

    /** Returns the id in the key of a request. */
    static String id(Bytes request) {
        return request.text().substring(REQUESTS_ROOT.length());
    }

    static Bytes findings(String id, String node) {
        return Bytes.of(FINDINGS_ROOT + id + "/" + node);
    }

    static KeyRange allFindings(String id) {
        return KeyRange.prefix(findings(id, ""));
    }
}
