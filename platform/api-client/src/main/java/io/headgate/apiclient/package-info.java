/**
 * A blocking client for the JSON APIs of other programs, such as Prometheus and Kubernetes.
 *
 * {@snippet lang=java :
 * var credentials = new ApiCredentials.TokenFile(tokenFile);
 * try (var api = JsonApiClient.of("https://prometheus:9090", credentials, RemoteApiTls.ofMachine())) {
 *     JsonNode labels = api.json(Request.get("/api/v1/labels", Duration.ofSeconds(30)));
 * }
 * }
 *
 * <p>Every response has a size limit and a deadline. Every failure is a {@code RemoteApiException}, which reports
 * whether the request may have taken effect. Rotated tokens and certificates take effect without a restart.
 *
 * <h2>Design notes</h2>
 *
 * <p>Requests use the JDK's {@code HttpClient}. Netty's event loops serve traffic, and no control loop may wait on
 * them; {@code HttpURLConnection} lacks PATCH, which Kubernetes requires. The client's classes are loaded with the
 * first {@code JsonApiClient}, so a node that calls no such API does not load them.
 */
@NullMarked
package io.headgate.apiclient;

import org.jspecify.annotations.NullMarked;
