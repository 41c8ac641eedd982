package io.headgate.bench.kubernetes;

import io.headgate.bench.harness.BenchUsageException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/** The CustomResourceDefinitions of the Gateway API, which are not part of this repository. */
record GatewayApiCrds(List<String> manifests) {
    static final String API = "/apis/gateway.networking.k8s.io/v1";

    private static final Pattern KIND = Pattern.compile("(?m)^kind: CustomResourceDefinition$");
    private static final Pattern PLURAL = Pattern.compile("(?m)^    plural: (\\w+)$");
    private static final Pattern SEPARATOR = Pattern.compile("(?m)^---$");
    private static final String COLLECTION = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions";

    /**
     * Reads the CRDs in the YAML files of a directory, and skips other objects.
     *
     * @throws BenchUsageException if there are none
     */
    static GatewayApiCrds read(String directory) throws IOException {
        var manifests = new ArrayList<String>();
        if (!directory.isEmpty() && Files.isDirectory(Path.of(directory))) {
            try (var files = Files.newDirectoryStream(Path.of(directory), "*.yaml")) {
                for (Path file : files) {
                    SEPARATOR
                            .splitAsStream(Files.readString(file))
                            .filter(KIND.asPredicate())
                            .forEach(manifests::add);
                }
            }
        }
        if (manifests.isEmpty()) {
            throw new BenchUsageException("--crds: no CRDs in '" + directory
                    + "' (expected: the directory config/crd/standard of kubernetes-sigs/gateway-api 1.6)");
        }
        return new GatewayApiCrds(List.copyOf(manifests));
    }

    /** Creates them, and waits until the API server serves each. */
    void install(ControlPlane cluster) throws IOException, InterruptedException {
        for (String manifest : manifests) {
            cluster.create(COLLECTION, manifest);
        }
        for (String manifest : manifests) {
            var plural = PLURAL.matcher(manifest);
            if (plural.find()) {
                cluster.await(API + "/" + plural.group(1), "items");
            }
        }
    }
}
