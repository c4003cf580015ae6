package dev.hone.reward.guideline;

import dev.hone.config.ConfigException;
import dev.hone.config.Problem;
import dev.hone.config.io.AtomicFiles;
import dev.hone.reward.RewardFunction;
import dev.hone.reward.RewardInput;
import dev.hone.reward.Score;
import dev.hone.text.annotation.RatingRules;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** The guidelines of a Java program. They are written into a file, in which a word stands for each function. */
public final class ProgramGuidelines {
    /** The name of the file in the folder of the results. */
    public static final String FILE = "program-guidelines.md";
    private static final ScopedValue<Map<String, RewardFunction>> RUNNING = ScopedValue.newInstance();

    private final List<Guideline> items = new ArrayList<>();
    private final Map<String, RewardFunction> functions = new HashMap<>();

    /** Adds a guideline that the rater checks. */
    public void add(String sentence) { items.add(new Guideline(checked(sentence), "")); }

    /** Adds a guideline that is kept if a function returns true. */
    public void add(String sentence, Predicate<RewardInput> kept) {
        String text = checked(sentence);
        items.add(new Guideline(text, Guideline.PROGRAM));
        functions.put(text, input -> Score.of(kept.test(input)));
    }

    private String checked(String sentence) {
        String text = sentence.replaceAll("\\s+", " ").strip();
        if (text.isEmpty() || items.stream().anyMatch(item -> item.text().equals(text))) {
            throw new IllegalArgumentException(
                    "the guideline \"" + text + "\": expected a sentence that no other one has");
        }
        return text;
    }

    public boolean isEmpty() { return items.isEmpty(); }

    /** Writes the text of another file, and then these guidelines. Returns the new file; empty without guidelines. */
    public Optional<Path> write(Path out, Optional<Path> other) {
        if (isEmpty()) { return Optional.empty(); }
        String text = other.map(file -> RatingRules.guidelines(file) + "\n\n").orElse("") + items.stream()
                .map(item -> "- " + item.text().replaceAll("[\\\\`*_<&\\[]|^[-+#>~]|(?<=^\\d{1,9})[.)]", "\\\\$0")
                        + (item.needsRater() ? "" : " `" + item.reward() + "`") + "\n")
                .collect(Collectors.joining());
        AtomicFiles.createFolder(out);
        AtomicFiles.replace(out.resolve(FILE), text.getBytes(StandardCharsets.UTF_8));
        return Optional.of(out.resolve(FILE));
    }

    /** Runs work that opens the written file. */
    public <T> T during(Supplier<T> work) {
        return ScopedValue.where(RUNNING, Map.copyOf(functions)).call(work::get);
    }

    static RewardFunction function(Guideline item) {
        return Optional.ofNullable(RUNNING.orElse(Map.of()).get(item.text()))
                .orElseThrow(() -> new ConfigException(new Problem("guidelines", "\"" + item.text() + "\" `program`",
                        "a reward in the backticks", "",
                        "A Java program has this check. Continue with that program.")));
    }
}
