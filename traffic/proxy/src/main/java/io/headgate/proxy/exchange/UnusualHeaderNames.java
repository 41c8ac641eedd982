package io.headgate.proxy.exchange;

import io.headgate.http.RequestHead;
import io.headgate.http.Trailers;

/**
 * Drops the request headers and trailers whose names have other characters than letters, digits and hyphens, as nginx
 * does by default. CGI and WSGI applications read {@code X_Role} as {@code X-Role}. Stateless.
 */
public final class UnusualHeaderNames {
    private UnusualHeaderNames() {}

    /** Returns {@code head} itself, or a copy without such headers if it has any. */
    public static RequestHead dropFrom(RequestHead head) {
        for (int i = 0; i < head.headerCount(); i++) {
            if (isUnusual(head.bytes(), head.nameStart(i), head.nameEnd(i))) {
                return head.without(line -> isUnusual(head.bytes(), head.nameStart(line), head.nameEnd(line)));
            }
        }
        return head;
    }

    static void dropFrom(Trailers trailers) {
        trailers.removeIf(i -> isUnusual(trailers.bytes(), trailers.nameStart(i), trailers.nameEnd(i)));
    }

    private static boolean isUnusual(byte[] name, int from, int to) {
        for (int i = from; i < to; i++) {
            int lowerCase = name[i] | 0x20;
            if ((lowerCase < 'a' || lowerCase > 'z') && name[i] != '-' && (name[i] < '0' || name[i] > '9')) {
                return true;
            }
        }
        return false;
    }
}
