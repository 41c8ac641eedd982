/**
 * Sends events to subscribers as signed HTTP requests. docs/reference/webhooks.md describes what they receive.
 *
 * <p>{@code HttpSubscriberClient} builds a {@code WebhookRequest} and passes it to the proxy if its target is a pool.
 * A URL is untrusted, and goes to {@code UrlSender}, which owns one event loop. There a {@code UrlAttempt} gets its
 * turn from the {@code ConnectionQuota}, takes an idle {@code SubscriberConnection} from its {@code UrlSubscriber}, or
 * else resolves the name with the {@code NameCache} and connects to an address that the {@code AddressPolicy} allows.
 * Either way, a {@code ResponseCollector} turns the response into the attempt's result.
 *
 * <p>A {@code CredentialHeader} authenticates the request. For OAuth, a {@code TokenCache} decides when a {@code
 * TokenExchange} is needed, whose request takes the path of any other URL, and so obeys the same rules.
 *
 * <h2>Design notes</h2>
 *
 * <p>URLs do not use the proxy's pools, which belong to a configuration and trust their
 * endpoints. The JDK's clients cannot be told which address to connect to, and repeat requests on stale connections.
 * Responses are parsed by the proxy's sans-I/O codec, so both kinds of target accept the same ones.
 *
 * <p>A request that a subscriber may have received is never repeated here, because every request counts against the
 * subscription's rate. {@code UrlSubscriber} explains how failures on stale connections are kept rare without that.
 *
 * <p>For the same reason, a 401 does not repeat the request with a new token. The event is put back instead.
 *
 * <p>URLs use HTTP/1.1 only, which every subscriber accepts. Lookups and certificate checks run on virtual threads, so
 * the event loop does only I/O. If one loop is ever too few, subscriptions can be divided among several senders.
 */
@NullMarked
package io.headgate.delivery.send;

import org.jspecify.annotations.NullMarked;
