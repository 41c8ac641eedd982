package io.headgate.console.pages;

import io.headgate.console.view.PageView;

/** The live requests of the fleet. Stateless. */
final class TailPage {
    private TailPage() {}

    static PageView render(PageRequest request) {
        return new PageView("Traffic").add(TrafficPages.tabs(request));
    }
}
