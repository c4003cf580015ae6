package dev.hone.serve.pages;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.serve.PathKeys;
import dev.hone.serve.RawClient;
import dev.hone.serve.ServerSettings;
import dev.hone.serve.WebServer;
import org.junit.jupiter.api.Test;

class PagesTest {
    /** The policy forbids scripts and styles inside of the page, and text of models must never become HTML. */
    @Test
    void thePageNeedsNothingThatItsPolicyForbids() throws IOException {
        try (WebServer server = WebServer.start(ServerSettings.local(), Optional.empty(), Pages.routes(), line -> {},
                PathKeys.NONE)) {
            RawClient client = new RawClient(server);
            RawClient.Answer page = client.send("GET", "/", "");
            assertThat(page.header("Content-Security-Policy")).contains("default-src 'self'").doesNotContain("unsafe");
            assertThat(page.body()).doesNotContainPattern("<script>|<style>| on[a-z]+=| style=");
            String script = client.send("GET", "/pages/chat.js", "").body();
            assertThat(script).doesNotContain("innerHTML", "outerHTML", "insertAdjacentHTML", "document.write",
                    "eval(");
            Matcher used = Pattern.compile("\\$\\('(\\w+)'\\)").matcher(script);
            while (used.find()) { assertThat(page.body()).contains("id=\"" + used.group(1) + "\""); }
            assertThat(client.send("GET", "/pages/chat.css", "").header("Content-Type")).startsWith("text/css");
        }
    }
}
