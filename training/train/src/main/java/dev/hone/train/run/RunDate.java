package dev.hone.train.run;

import module java.base;
import dev.hone.tensor.collective.Collective;
import dev.hone.text.template.ChatTemplate;
import dev.hone.train.checkpoint.CheckpointFolder;
import dev.hone.train.checkpoint.CheckpointJson;
import dev.hone.train.settings.RunSettings;
import tools.jackson.core.JacksonException;

/**
 * The date and time that chat templates use during a run. It is the start of the run, even if the run resumes on
 * another day, because a different date would change the tokens of the rows.
 */
record RunDate(OffsetDateTime began) {
    /** Returns the date of the resumed run, or the current time for a new run. */
    static RunDate of(RunSettings run) {
        return new RunDate((run.resume() ? former(run.out()) : Optional.<OffsetDateTime>empty())
                .orElseGet(OffsetDateTime::now));
    }

    /** Returns the date of the first rank. */
    RunDate among(Collective ranks) {
        byte[] first = ranks.gather(text().getBytes(StandardCharsets.UTF_8)).getFirst();
        return new RunDate(OffsetDateTime.parse(new String(first, StandardCharsets.UTF_8)));
    }

    /**
     * Reads the date from the newest checkpoint. Older versions did not store it there, so the start time in the run's
     * manifest is used instead.
     */
    private static Optional<OffsetDateTime> former(Path out) {
        CheckpointFolder checkpoints = new CheckpointFolder(out, warning -> {});
        return Stream.concat(
                checkpoints.steps().stream().flatMap(
                        step -> date(checkpoints.path(step).resolve(RunIdentity.FILE), "date", OffsetDateTime::parse)),
                date(out.resolve("manifest.json"), "started",
                        text -> Instant.parse(text).atZone(ZoneId.systemDefault()).toOffsetDateTime()))
                .findFirst();
    }

    private static Stream<OffsetDateTime> date(Path file, String key, Function<String, OffsetDateTime> parser) {
        try {
            return Files.isRegularFile(file)
                    ? CheckpointJson.MAPPER.readTree(Files.readAllBytes(file)).path(key).stringValueOpt().map(parser)
                            .stream()
                    : Stream.empty();
        } catch (IOException | JacksonException | DateTimeException damaged) {
            return Stream.empty(); // opening a damaged checkpoint later reports the reason
        }
    }

    String text() { return began.toString(); }

    /** Runs a task in which chat templates use this date. */
    <T> T during(Supplier<T> work) {
        return ChatTemplate.at(Clock.fixed(began.toInstant(), began.getOffset()), work);
    }
}
