/**
 * Methods of gRPC for clients that speak JSON over HTTP, on the port of the gRPC server itself. It knows no service:
 * who has one says which path is which method.
 *
 * <h2>What the caller does</h2>
 *
 * <ol>
 *   <li>Gives each connection of HTTP/1 to {@link io.headgate.grpcjson.GrpcPortHttp1Handler}, and each of HTTP/2, which
 *       stays gRPC's, to {@link io.headgate.grpcjson.GrpcPortHttp2Handler}: the latter takes the requests that are not
 *       gRPC's.
 *   <li>Answers each {@link io.headgate.grpcjson.GrpcPortExchange} that its {@link
 *       io.headgate.grpcjson.GrpcPortHttpService} is given, by {@link io.headgate.grpcjson.GrpcJsonMethod} or itself.
 *   <li>Asks {@link io.headgate.grpcjson.CrossSiteGuard} first, as browsers send what any page wants.
 * </ol>
 *
 * <p>Everything is confined to the event loop of its connection.
 */
@NullMarked
package io.headgate.grpcjson;

import org.jspecify.annotations.NullMarked;
