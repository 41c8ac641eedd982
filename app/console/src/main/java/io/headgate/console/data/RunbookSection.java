package io.headgate.console.data;

/** The sections of docs/operations/troubleshooting.md to which the console links. */
public enum RunbookSection {
    SERVER_ERRORS("clients-get-502-503-or-504"),
    ENDPOINT("an-endpoint-is-unhealthy-or-ejected"),
    PANIC("unhealthy-endpoints-still-get-traffic"),
    CERTIFICATE("clients-get-certificate-warnings"),
    CERTIFICATE_CHAIN("an-intermediate-certificate-has-expired"),
    CERTIFICATE_ORDER("a-certificate-cannot-be-obtained"),
    LIMITED_KEY("a-customer-is-at-its-limit"),
    CONCURRENCY_LIMIT("a-concurrency-limit-rejects-requests"),
    REJECTIONS("most-requests-are-rejected"),
    SLOW_ENDPOINT("an-endpoint-is-slow"),
    BAD_CHANGE("errors-began-with-a-revision"),
    SUBSCRIBER("a-subscriber-is-down"),
    AUTHENTICATOR("an-authenticator-has-a-problem"),
    TRACING("spans-do-not-reach-the-collector"),
    STALE_RESPONSES("a-route-serves-stale-responses"),
    CACHE("the-cache-has-a-problem"),
    MEMORY("a-node-is-short-of-memory"),
    TASK("a-background-task-fails"),
    DELIVERY("events-are-not-delivered-or-publishers-get-507"),
    REJECTED("a-configuration-change-has-no-effect"),
    OPEN_DOOR("routes-respond-with-503-open-door"),
    ROLLED_BACK("a-rollout-is-rolled-back"),
    NOT_REVERTED("a-node-has-not-reverted"),
    KUBERNETES("a-kubernetes-object-has-no-effect"),
    SITE("a-site-gets-no-clients"),
    OVERLOAD("a-site-is-overloaded"),
    MEASURED_MAP("a-measured-map-is-not-updated"),
    SECONDARY("a-dns-secondary-lags"),
    DNSSEC("a-signed-zone-has-a-problem"),
    WRITER("a-data-store-has-no-writer-or-the-wrong-one"),
    NODE_LOST("a-node-is-lost"),
    NODE_SILENT("a-node-does-not-respond-to-queries"),
    NODE_NOT_READY("a-node-is-not-ready"),
    MACHINE_CERTIFICATE("the-certificate-of-a-machine-is-not-renewed"),
    NO_LEADER("the-store-has-no-leader"),
    MEMBER("a-store-member-is-down"),
    BACKUP("a-scheduled-backup-fails-or-is-overdue"),
    STORE_FULL("writes-fail-with-database-space-exceeded"),
    SQL_SETTINGS("a-setting-does-not-suit-the-sql-database"),
    SCALING("a-pool-does-not-scale"),
    DRILL("a-drill-does-not-start");

    private final String anchor;

    RunbookSection(String anchor) {
        this.anchor = anchor;
    }

    public String anchor() {
        return anchor;
    }
}
