package bot;

import dev.hone.runtime.LocalClassifier;
import dev.hone.runtime.ModelLoader;
import java.util.Optional;

/** Names the team that answers a customer, with the classifier from this program's own jar. */
public final class SupportBot implements AutoCloseable {
    public enum Team { ACCOUNT, BILLING, DELIVERY, REPAIR, RETURNS }

    private final LocalClassifier teams = ModelLoader.packaged("support-bot").classifier();

    /** Empty if the classifier is not sure. A person should then read the message. */
    public Optional<Team> team(String message) { return teams.confidentAnswer(message, Team.class); }

    @Override public void close() { teams.close(); }

    public static void main(String[] args) {
        try (SupportBot bot = new SupportBot()) {
            System.out.println(bot.team(String.join(" ", args)).map(Team::name).orElse("a person reads this message"));
        }
    }
}
