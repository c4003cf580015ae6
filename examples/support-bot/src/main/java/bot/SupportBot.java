package bot;

import dev.hone.rollout.chat.LocalModel;
import dev.hone.runtime.ModelLoader;

/** Names the team that answers a customer, with the model from this program's own jar. */
public final class SupportBot implements AutoCloseable {
    private final LocalModel model = ModelLoader.packaged("support-bot").languageModel();

    public String team(String message) {
        return model.answer("Which team answers this customer? " + message, String.class).strip();
    }

    @Override public void close() { model.close(); }

    public static void main(String[] args) {
        try (SupportBot bot = new SupportBot()) { System.out.println(bot.team(String.join(" ", args))); }
    }
}
