package dev.hone.serve.openai;

import static dev.hone.serve.Waiting.patiently;

import module java.base;
import dev.hone.serve.PathKeys;
import dev.hone.serve.RawClient;
import dev.hone.serve.Route;
import dev.hone.serve.ServerSettings;
import dev.hone.serve.WebServer;
import org.junit.jupiter.api.Test;

class SlowAnswerTest {
    @Test
    void workThatAlwaysAdvancesEndsWhenItsClientHasLeft() throws IOException {
        AtomicBoolean begun = new AtomicBoolean();
        AtomicBoolean cancelled = new AtomicBoolean();
        SlowAnswer endless = new SlowAnswer() {
            @Override public boolean advance(Duration patience) throws InterruptedException {
                begun.set(true);
                Thread.sleep(1); // as a token would take
                return false;
            }

            @Override public void cancel() { cancelled.set(true); }
        };
        try (WebServer server = WebServer.start(ServerSettings.local(), Optional.empty(),
                List.of(Route.get("/work", _ -> endless.respond(Map::of))), _ -> {}, PathKeys.NONE)) {
            try (Socket client = new RawClient(server).open("GET", "/work", "")) {
                patiently().untilTrue(begun);
            }
            patiently().untilTrue(cancelled);
        }
    }
}
