package dev.hone.serve.pages;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import module java.base;

import com.microsoft.playwright.Browser;
import com.microsoft.playwright.BrowserContext;
import com.microsoft.playwright.BrowserType;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Playwright;
import com.microsoft.playwright.assertions.PlaywrightAssertions;
import com.microsoft.playwright.options.ColorScheme;
import com.microsoft.playwright.options.ViewportSize;
import dev.hone.serve.WebServer;

/** A Chromium of this machine without a window. If the PATH has none, tests are skipped, or fail with CI=true. */
public final class TestBrowser implements AutoCloseable {
    /** In milliseconds. It ends a test that hangs. One wait can span a whole pipeline on a busy machine. */
    static final long TIMEOUT = Long.getLong("hone.patience", 240_000);
    /** The first one starts and opens pages fastest. */
    private static final List<String> NAMES = List.of("chromium-headless-shell", "chromium", "chromium-browser",
            "google-chrome");
    private static final List<String> QUIET = List.of("--disable-gpu", "--disable-quic", "--no-first-run",
            "--disable-background-networking", "--disable-component-update", "--disable-sync");
    /** Each control must have a name for screen readers, and nothing may be wider than the window. */
    private static final String FAULTS = """
            () => {
              const shown = element => element.offsetParent !== null;
              const named = element => (element.getAttribute('aria-label') || element.textContent.trim() || element.title
                || [...(element.labels ?? [])].map(label => label.textContent.trim()).join('')
                || document.getElementById(element.getAttribute('aria-labelledby'))?.textContent);
              const faults = [...document.querySelectorAll('button, input, select, textarea, [role=img], progress, dialog')]
                .filter(element => shown(element) && !named(element)).map(element => 'no name: ' + element.outerHTML.slice(0, 120));
              const wide = document.documentElement.scrollWidth - document.documentElement.clientWidth;
              return wide > 1 ? [...faults, `wider than the window by ${wide}`] : faults;
            }""";

    private static final AtomicInteger PICTURES = new AtomicInteger();

    private final Playwright playwright;
    private final Browser browser;
    private final List<String> errors = new ArrayList<>();

    private TestBrowser(Playwright playwright, Browser browser) {
        this.playwright = playwright;
        this.browser = browser;
    }

    public static TestBrowser open() {
        PlaywrightAssertions.setDefaultAssertionTimeout(TIMEOUT);
        Optional<Path> chromium = Arrays.stream(Objects.requireNonNullElse(System.getenv("PATH"), "")
                .split(File.pathSeparator)).flatMap(folder -> NAMES.stream().map(name -> Path.of(folder, name)))
                .filter(Files::isExecutable).findFirst();
        if (chromium.isEmpty() && Boolean.parseBoolean(System.getenv("CI"))) {
            throw new AssertionError("there is no Chromium on the PATH, and CI=true requires the page tests:"
                    + " install it, for example with apt-get install chromium-headless-shell");
        }
        assumeTrue(chromium.isPresent(), "there is no Chromium on the PATH");
        Playwright playwright = Playwright.create(new Playwright.CreateOptions().setEnv(
                Map.of("PLAYWRIGHT_SKIP_BROWSER_DOWNLOAD", "1")));
        return new TestBrowser(playwright, playwright.chromium().launch(new BrowserType.LaunchOptions()
                .setExecutablePath(chromium.get()).setArgs(QUIET)));
    }

    /** Opens a page in a profile of its own. */
    Page page(WebServer server, int width, ColorScheme colours) {
        Page page = page(width, colours);
        page.navigate(server.url());
        return page;
    }

    /** Opens an empty page in a profile of its own. */
    public Page page(int width, ColorScheme colours) {
        return tab(browser.newContext(new Browser.NewContextOptions().setViewportSize(width, 800)
                .setHasTouch(width < 500).setColorScheme(colours)));
    }

    Page tab(BrowserContext profile) {
        Page page = profile.newPage();
        page.setDefaultTimeout(TIMEOUT);
        page.onPageError(errors::add);
        page.onDialog(dialog -> {
            errors.add("a dialog: " + dialog.message());
            dialog.dismiss();
        });
        return page;
    }

    /**
     * Checks labels and width in the current state of a page, and that no script failed. With {@code
     * -Dhone.screenshots=FOLDER}, it also saves pictures of this state for a desktop and a telephone.
     */
    public void requireFaultless(Page page) {
        Optional.ofNullable(System.getProperty("hone.screenshots")).ifPresent(folder -> shoot(page, Path.of(folder)));
        assertThat((List<?>) page.evaluate(FAULTS)).isEmpty();
        assertThat(errors).isEmpty();
    }

    private static void shoot(Page page, Path folder) {
        ViewportSize viewport = page.viewportSize();
        int number = PICTURES.incrementAndGet();
        for (int width : List.of(1280, 390)) {
            page.setViewportSize(width, viewport.height);
            page.screenshot(new Page.ScreenshotOptions().setPath(folder.resolve(number + "-" + width + ".png")));
        }
        page.setViewportSize(viewport.width, viewport.height);
    }

    @Override public void close() {
        browser.close();
        playwright.close();
    }
}
