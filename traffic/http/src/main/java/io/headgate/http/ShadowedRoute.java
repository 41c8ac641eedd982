package io.headgate.http;

/**
 * A route that no request can reach because another route matches first.
 *
 * @param index its place in the list of routes
 * @param by the place of a route that matches whatever it matches, and stands before it
 */
public record ShadowedRoute(int index, int by) {}
