package dev.hone.reward.registry;

import module java.base;

import dev.hone.config.Checks;
import dev.hone.config.ConfigException;
import dev.hone.config.Problem;
import dev.hone.config.io.AtomicFiles;
import dev.hone.model.hub.Models;
import dev.hone.reward.NamedReward;
import dev.hone.reward.RewardFunction;
import dev.hone.reward.RewardText;
import dev.hone.reward.judge.chat.JudgeReward;
import dev.hone.reward.judge.label.Labeller;
import dev.hone.text.data.ReadMode;
import dev.hone.text.data.ReadOptions;
import dev.hone.text.data.guess.DatasetReader;

/**
 * Parses and opens the judges of a command.
 *
 * @param cache stores the replies of judges that name no file
 * @param notes receives each judge's test, and its expected and used tokens
 */
public record Judges(Optional<Path> cache, Consumer<String> notes) {
    /** No reader of data takes this ending for rows. */
    private static final String FILE = "judge-replies.cache";
    private static final String NAME = "judge";

    /** The settings of a reward that opens a judge and other rewards. */
    public interface Spec {
        Optional<JudgeReward.Settings> judge();

        /** @param owned receives the resources, which the caller closes */
        RewardFunction open(Judges judges, List<AutoCloseable> owned);
    }

    /** For a command whose output is a folder. */
    public static Judges in(Path folder, Consumer<String> notes) {
        return new Judges(Optional.of(folder.resolve(FILE)), notes);
    }

    /** For a server, whose requests are private, and for a model that must answer again. */
    public static Judges withoutCache(Consumer<String> notes) { return new Judges(Optional.empty(), notes); }

    /** For a command that writes one file. If it prints its results, the replies go to the user's cache folder. */
    public static Judges beside(Optional<Path> out, Consumer<String> notes) {
        return out.filter(file -> !AtomicFiles.isDevice(file))
                .map(file -> new Judges(Optional.of(Path.of(file + "." + FILE)), notes))
                .orElseGet(() -> in(Optional.ofNullable(System.getenv("XDG_CACHE_HOME")).filter(home -> !home.isBlank())
                        .map(Path::of).orElse(Path.of(System.getProperty("user.home"), ".cache")).resolve("hone"),
                        notes));
    }

    /** Writes a URL as {@code judge(url=URL)}. Other texts stay. */
    public static String spelled(String text) {
        return text.strip().matches("\\w+://.*") ? NAME + "(url=\"" + text.strip() + "\")" : text;
    }

    /**
     * Parses {@code judge(…)} or a URL.
     *
     * @param aliases settings of the judge that the user has given as flags
     * @param mode applies if the text names none
     * @throws ConfigException with all mistakes
     */
    public static JudgeReward.Settings parse(String text, Map<String, Object> aliases, JudgeReward.Mode mode) {
        List<Problem> problems = new ArrayList<>();
        List<RewardText.Part> parts = RewardText.read(spelled(text), problems);
        new Checks().require(parts.size() == 1 && parts.getFirst().name().equals(NAME), NAME, text,
                "one judge(url=…), or a URL with http:// or https://").done();
        RewardText.Part part = parts.getFirst();
        Map<String, String> settings = new LinkedHashMap<>(part.settings());
        settings.putIfAbsent("mode", mode.name().toLowerCase(Locale.ROOT));
        aliases.forEach((key, value) -> {
            if (settings.putIfAbsent(key, value.toString()) != null) {
                problems.add(
                        new Problem(NAME, key + " in judge(…) and as a flag", "one value", "", "Remove the flag."));
            }
        });
        Optional<RewardRules.Chosen> chosen = RewardRules
                .choose(new RewardText.Part(NAME, settings, part.weight(), part.where()), problems);
        if (!problems.isEmpty()) { throw new ConfigException(problems); }
        return (JudgeReward.Settings) chosen.orElseThrow().settings();
    }

    /** Opens a judge, without a request. It reports its used tokens when it is closed. */
    public JudgeReward open(JudgeReward.Settings settings) { return open(settings, NAME); }

    /** @param role names the model in messages, such as "teacher" */
    public JudgeReward open(JudgeReward.Settings settings, String role) {
        return new JudgeReward(settings, settings.token(), settings.cache().or(() -> cache), notes, role);
    }

    /** Opens any reward, as {@link RewardRules.Chosen#open} does. A judge gets this command's cache. */
    public NamedReward open(RewardRules.Chosen reward, List<AutoCloseable> owned, Optional<Models.Resident> policy) {
        if (reward.settings() instanceof Spec spec) {
            return new NamedReward(reward.name(), spec.open(this, owned), reward.weight());
        }
        if (!(reward.settings() instanceof JudgeReward.Settings settings)) { return reward.open(owned, policy); }
        JudgeReward judge = open(settings);
        owned.add(judge);
        return new NamedReward(reward.name(), judge, reward.weight());
    }

    /** Opens any reward, and {@linkplain #check checks} it if it is a judge. */
    public NamedReward openChecked(RewardRules.Chosen reward, List<AutoCloseable> owned) {
        NamedReward opened = open(reward, owned, Optional.empty());
        if (opened.function() instanceof JudgeReward judge) { check(judge); }
        if (reward.settings() instanceof Spec) { checkAll(List.of(reward)); }
        return opened;
    }

    /** {@linkplain #check Checks} the judges among rewards that are opened later. */
    public void checkAll(List<RewardRules.Chosen> rewards) {
        for (JudgeReward.Settings settings : rewards.stream().flatMap(each -> judge(each).stream()).distinct()
                .toList()) {
            try (JudgeReward judge = open(settings)) {
                check(judge);
            }
        }
    }

    /** The chat model of a reward, if it has one. */
    public static Optional<JudgeReward.Settings> judge(RewardRules.Chosen reward) {
        return switch (reward.settings()) {
            case JudgeReward.Settings settings -> Optional.of(settings);
            case Spec spec -> spec.judge();
            default -> Optional.empty();
        };
    }

    /** Sends a trial request, and then runs the {@link #test}. Call it before long work. */
    public void check(JudgeReward judge) {
        judge.trial();
        test(judge);
    }

    /** Reports the agreement with the judge's {@code test_data}, if it has any. */
    public void test(JudgeReward judge) {
        List<String> files = judge.settings().testData();
        if (files.isEmpty()) { return; }
        notes.accept("testing the judge on " + String.join(", ", files));
        new Labeller(NamedReward.of("judge", judge))
                .test(DatasetReader.read(files, ReadOptions.defaults(), ReadMode.ANY_KIND).samples())
                .forEach(notice -> notice.sendTo(notes));
    }
}
