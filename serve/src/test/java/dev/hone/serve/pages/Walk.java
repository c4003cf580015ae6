package dev.hone.serve.pages;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import com.microsoft.playwright.BrowserContext;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Route;
import com.microsoft.playwright.options.AriaRole;
import com.microsoft.playwright.options.ColorScheme;
import dev.hone.config.io.JarFiles;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/** Seeded random actions in two tabs of one browser. {@code -Dhone.walk.seed} and {@code -Dhone.walk.steps} give other walks. */
final class Walk {
    final Random random = new Random(Long.getLong("hone.walk.seed", 1));
    private final BrowserContext profile;
    private final List<Page> tabs;
    private final TestBrowser browser;
    private final List<String> history = new ArrayList<>();
    private Duration patience = Duration.ofMillis(TestBrowser.TIMEOUT);
    /** The route whose next request fails, and whether the server gets it. */
    private Optional<Map.Entry<String, Boolean>> cut = Optional.empty();

    /** @param routes the pattern of the requests that can fail */
    Walk(TestBrowser browser, String routes) {
        this.browser = browser;
        Page first = browser.page(1280, ColorScheme.LIGHT);
        this.profile = first.context();
        this.tabs = List.of(first, browser.tab(profile));
        profile.route(Pattern.compile(routes), route -> {
            Optional<Boolean> arrives = cut.filter(each -> route.request().url().contains(each.getKey()))
                    .map(Map.Entry::getValue);
            if (arrives.isEmpty()) {
                route.resume();
                return;
            }
            cut = Optional.empty();
            if (arrives.get()) { route.fetch(); }
            route.abort();
        });
    }

    /** Changes a module of the page. A wrong state then ends the walk soon. */
    Walk plant(String module, String right, String wrong) {
        patience = Duration.ofSeconds(5);
        String source = JarFiles.text(Pages.class, module);
        if (!source.contains(right)) { throw new IllegalStateException(module + " has no " + right); }
        profile.route("**/pages/" + module, route -> route.fulfill(
                new Route.FulfillOptions().setContentType("text/javascript").setBody(source.replace(right, wrong))));
        return this;
    }

    /** Takes random actions in random tabs, and checks after each one. It closes the tabs. */
    void run(int steps, Consumer<Page> opener, Map<String, Consumer<Page>> actions, Consumer<Page> check) {
        try (profile) {
            tabs.forEach(opener);
            List<String> names = actions.keySet().stream().sorted().toList();
            for (int step = 0; step < Integer.getInteger("hone.walk.steps", steps); step++) {
                Page tab = pick(tabs);
                String name = pick(names);
                history.add(name + " in tab " + tabs.indexOf(tab));
                tab.bringToFront();
                actions.get(name).accept(tab);
                check.accept(tab);
            }
            tabs.forEach(browser::requireFaultless);
        }
    }

    <T> T pick(List<T> all) { return all.get(random.nextInt(all.size())); }

    /** Lets the next request to a route fail, before or after the server has got it. */
    void fail(String route, boolean arrives) { cut = Optional.of(Map.entry(route, arrives)); }

    /** Clicks once or twice. */
    void press(Page tab, String name) { press(button(tab, name)); }

    void press(Locator element) {
        if (random.nextBoolean()) {
            element.dblclick();
        } else {
            element.click();
        }
    }

    static Locator button(Page tab, String name) {
        return tab.getByRole(AriaRole.BUTTON, new Page.GetByRoleOptions().setName(name).setExact(true));
    }

    /** Waits until something agrees with the model. */
    <T> void expect(String what, Supplier<T> found, T expected) {
        long end = System.nanoTime() + patience.toNanos();
        while (!found.get().equals(expected) && System.nanoTime() < end) { tabs.getFirst().waitForTimeout(25); }
        assertThat(found.get()).as("%s after %s", what, history).isEqualTo(expected);
    }
}
