package dev.hone.train.run;

import module java.base;
import dev.hone.model.StoredManifest;
import dev.hone.tensor.collective.Collective;
import dev.hone.text.TokenRules;
import dev.hone.text.template.ChatTemplate;
import dev.hone.train.checkpoint.CheckpointFolder;
import dev.hone.train.checkpoint.CheckpointJson;
import dev.hone.train.data.SplitRule;
import dev.hone.train.settings.RunSettings;
import tools.jackson.core.JacksonException;

/**
 * The date and time that chat templates use during a run. It is the start of the run, even if the run resumes on
 * another day, because a different date would change the tokens of the rows.
 *
 * @param split the rule for held-out rows when the run began, which is kept for the same reason
 * @param tokens the rules for tokens when the run began
 */
record RunDate(OffsetDateTime began, SplitRule split, TokenRules tokens) {
    /** Returns the date of the resumed run, or the current time for a new run. */
    static RunDate of(RunSettings run) {
        return new RunDate((run.resume() ? former(run.out()) : Optional.<OffsetDateTime>empty())
                .orElseGet(OffsetDateTime::now), rule(run, SplitRule.KEY, SplitRule.ROW, SplitRule.DRAW),
                rule(run, TokenRules.KEY, TokenRules.FIRST, TokenRules.LATEST));
    }

    /**
     * @param unnamed the rule of a run whose checkpoints lack the key
     * @param latest the rule of a new run
     */
    private static <R extends Enum<R>> R rule(RunSettings run, String key, R unnamed, R latest) {
        if (!run.resume()) { return latest; }
        CheckpointFolder checkpoints = new CheckpointFolder(run.out(), warning -> {});
        Function<String, R> parser = name -> Enum.valueOf(latest.getDeclaringClass(), name);
        return checkpoints.steps().stream()
                .flatMap(step -> stored(checkpoints.path(step).resolve(RunIdentity.FILE), "data/" + key, parser))
                .findFirst().orElse(checkpoints.steps().isEmpty() ? latest : unnamed);
    }

    /** Adds the rules for held-out rows and for tokens to the data settings that a checkpoint stores. */
    Map<String, Object> withSplit(Map<String, Object> data) {
        Map<String, Object> all = new LinkedHashMap<>(data);
        all.put(SplitRule.KEY, split.name());
        all.put(TokenRules.KEY, tokens.name());
        return all;
    }

    /** Returns the date of the first rank. */
    RunDate among(Collective ranks) {
        byte[] first = ranks.gather((text() + " " + split + " " + tokens).getBytes(StandardCharsets.UTF_8)).getFirst();
        String[] parts = new String(first, StandardCharsets.UTF_8).split(" ", 3);
        return new RunDate(OffsetDateTime.parse(parts[0]), SplitRule.valueOf(parts[1]), TokenRules.valueOf(parts[2]));
    }

    /**
     * Reads the date from the newest checkpoint. Older versions did not store it there, so the start time in the run's
     * manifest is used instead.
     */
    private static Optional<OffsetDateTime> former(Path out) {
        CheckpointFolder checkpoints = new CheckpointFolder(out, warning -> {});
        return Stream.concat(
                checkpoints.steps().stream().flatMap(
                        step -> stored(checkpoints.path(step).resolve(RunIdentity.FILE), "date",
                                OffsetDateTime::parse)),
                StoredManifest.read(out).started().map(time -> time.atZone(ZoneId.systemDefault()).toOffsetDateTime())
                        .stream())
                .findFirst();
    }

    private static <T> Stream<T> stored(Path file, String key, Function<String, T> parser) {
        try {
            return Files.isRegularFile(file)
                    ? CheckpointJson.MAPPER.readTree(Files.readAllBytes(file)).at("/" + key).stringValueOpt()
                            .map(parser)
                            .stream()
                    : Stream.empty();
        } catch (IOException | JacksonException | DateTimeException | IllegalArgumentException damaged) {
            return Stream.empty(); // opening a damaged checkpoint later reports the reason
        }
    }

    String text() { return began.toString(); }

    /** Runs a task in which chat templates use this date, and in which these rules apply. */
    <T> T during(Supplier<T> work) {
        return ChatTemplate.at(Clock.fixed(began.toInstant(), began.getOffset()),
                () -> split.during(() -> tokens.during(work)));
    }
}
