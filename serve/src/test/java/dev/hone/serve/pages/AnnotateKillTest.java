package dev.hone.serve.pages;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.ColorScheme;
import dev.hone.serve.Json;
import dev.hone.serve.annotate.AnnotationServer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/**
 * Four pages compare answers by keys at once while the server is killed and started again. A script plays the annotators:
 * it prefers "good". {@code testing/checks/annotate/browsers.sh} runs it with 1,000 records and four browsers; by default two
 * browsers have two windows each, which share their storage.
 */
@Tag("slow")
class AnnotateKillTest {
    private static final int RECORDS = Integer.getInteger("hone.comparisons", 40);
    private static final int BROWSERS = Integer.getInteger("hone.browsers", 2);
    private static final int PAGES = 4;
    private static final String KEY = "a-key-of-this-test";
    private static final String DONE = "No open records";
    /** The prompt and the number of the better answer, or what a page without a record shows. */
    private static final String RECORD = """
            () => {
              const texts = [...document.querySelectorAll('#record:not([hidden]) .text')].map(each => each.textContent);
              return texts.length === 3 ? [texts[0], String(texts.indexOf('good'))] : [document.querySelector('#idle').textContent];
            }""";

    @TempDir
    private Path folder;

    private Process start(int port) throws IOException {
        return AnnotationServer.process(folder.resolve("data.jsonl").toString(), folder.resolve("out").toString(),
                String.valueOf(port), KEY);
    }

    private static Page open(Page page, String url, int number) {
        page.navigate(url);
        if (page.locator("input[name=key]").count() > 0) {
            page.keyboard().type(KEY);
            page.keyboard().press("Enter");
        }
        Locator name = page.locator("#name");
        page.locator("#name:visible, #record .answer").first().waitFor();
        if (!name.isVisible()) { page.locator("#who").click(); } // another window of the same browser
        name.fill("script " + number);
        page.keyboard().press("Enter");
        return page;
    }

    /** Answers the record of a page if it is a new one, and returns its prompt. */
    private static String compare(Page page, String last) {
        List<?> record = (List<?>) page.evaluate(RECORD);
        String shown = record.getFirst().toString();
        if (shown.startsWith(DONE)) { return DONE; }
        if (record.size() < 2 || shown.equals(last)) { return last; }
        page.keyboard().press(record.getLast().toString());
        page.keyboard().press("Enter");
        return shown;
    }

    private List<JsonNode> rows(String name) throws IOException {
        return Files.readAllLines(folder.resolve("out").resolve(name)).stream().map(Json.MAPPER::readTree).toList();
    }

    @Test
    void noComparisonIsLostOrDoubled() throws Exception {
        Files.writeString(folder.resolve("data.jsonl"), IntStream.range(0, RECORDS)
                .mapToObj(i -> "{\"prompt\": \"p" + i + "\", \"responses\": [\"good\", \"bad\"]}\n")
                .collect(Collectors.joining()));
        List<TestBrowser> browsers = new ArrayList<>();
        Process process = start(0);
        try {
            String url = Objects.requireNonNull(process.inputReader().readLine());
            List<Page> pages = new ArrayList<>();
            for (int i = 0; i < PAGES; i++) {
                if (i < BROWSERS) { browsers.add(TestBrowser.open()); }
                pages.add(open(i < BROWSERS
                        ? browsers.get(i).page(1000, ColorScheme.LIGHT)
                        : pages.get(i - BROWSERS).context().newPage(), url, i));
            }
            String[] last = new String[PAGES];
            Arrays.fill(last, "");
            int entered = 0;
            boolean killed = false;
            long end = System.nanoTime() + TimeUnit.MINUTES.toNanos(30);
            while (!Arrays.stream(last).allMatch(DONE::equals)) {
                assertThat(System.nanoTime()).as("%d records entered", entered).isLessThan(end);
                for (int i = 0; i < PAGES; i++) {
                    String now = compare(pages.get(i), last[i]);
                    if (!now.equals(last[i]) && !now.equals(DONE)) { entered++; }
                    last[i] = now;
                }
                if (!killed && entered >= RECORDS / 2) {
                    killed = true;
                    process.destroyForcibly().waitFor();
                    for (int i = 0; i < PAGES; i++) { last[i] = compare(pages.get(i), last[i]); }
                    process = start(URI.create(url).getPort());
                }
            }
        } finally {
            browsers.forEach(TestBrowser::close);
            process.destroy();
            process.waitFor();
        }
        assertThat(rows("annotations.jsonl")).extracting(row -> row.path("id").asString("")).doesNotHaveDuplicates();
        assertThat(rows("annotations.jsonl")).extracting(row -> row.path("item").asString("")).hasSize(RECORDS)
                .doesNotHaveDuplicates();
        assertThat(rows("annotations.jsonl")).extracting(row -> row.path("groups").toString())
                .containsOnly("[[0],[1]]");
    }
}
