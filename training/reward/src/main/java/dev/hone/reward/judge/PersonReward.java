package dev.hone.reward.judge;

import module java.base;
import dev.hone.config.SettingGroup;
import dev.hone.config.io.TryParse;
import dev.hone.reward.BatchReward;
import dev.hone.reward.Guard;
import dev.hone.reward.RewardInput;
import dev.hone.reward.RewardSpec;
import dev.hone.reward.Score;
import org.jspecify.annotations.Nullable;

/**
 * Lets a person score completions: shows prompt and completion and reads a number, y (1), n (0), or s for no score.
 * After the end of the input, the remaining completions have no score.
 */
public record PersonReward(BufferedReader in, PrintStream out) implements BatchReward {
    /** Characters that could move the cursor, hide text or reverse its direction. */
    private static final String UNSEEN = "[\\p{Cc}\\u200e\\u200f\\u2028-\\u202e\\u2066-\\u2069\\u061c&&[^\\n\\t]]";

    @Override public Calling calling() { return Calling.HERE; }

    @Override public List<Score> scoreAll(List<RewardInput> inputs) {
        List<Score> scores = new ArrayList<>();
        for (RewardInput input : inputs) {
            out.println("--- " + (scores.size() + 1) + " of " + inputs.size() + " ---");
            out.println(visible(input.prompt()));
            out.println("---");
            out.println(visible(input.answerWithCalls()));
            Score score = ask();
            if (score == null) {
                scores.addAll(Guard.all(inputs.size() - scores.size(), Score.unusable("nobody answered")));
                break;
            }
            scores.add(score);
        }
        return List.copyOf(scores);
    }

    private static String visible(String text) { return text.replace("\r\n", "\n").replaceAll(UNSEEN, "\ufffd"); }

    /** Reads a score; null at the end of the input. */
    private @Nullable Score ask() {
        while (true) {
            out.print("reward (a number, y, n, or s to skip): ");
            out.flush();
            String line = read();
            if (line == null) { return null; }
            Optional<Score> score = score(line.strip().toLowerCase(Locale.ROOT));
            if (score.isPresent()) { return score.get(); }
            out.println("found " + visible(line.strip()) + ", expected a number, y, n or s");
        }
    }

    private @Nullable String read() {
        try {
            return in.readLine();
        } catch (IOException closed) {
            return null;
        }
    }

    private static Optional<Score> score(String word) {
        return switch (word) {
            case "y", "yes" -> Optional.of(Score.of(true));
            case "n", "no" -> Optional.of(Score.of(false));
            case "s", "skip" -> Optional.of(Score.unusable("skipped"));
            default -> TryParse.number(word.replace(',', '.')).map(Score::of).filter(Score::usable);
        };
    }

    /** Reads from standard input and writes to standard error, since standard output is reserved for results. */
    @SettingGroup("person")
    public record Settings() implements RewardSpec {
        @Override public PersonReward open() {
            return new PersonReward(new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8)),
                    System.err);
        }
    }
}
