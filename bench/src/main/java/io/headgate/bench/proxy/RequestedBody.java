package io.headgate.bench.proxy;

/** The resource that a scenario requests: from the backend, or from the subject's own disk. */
public sealed interface RequestedBody permits BufferedUpload, LoggedBody, NginxBackend.Body, ProtectedBody, ServedFile {
    String path();
}
