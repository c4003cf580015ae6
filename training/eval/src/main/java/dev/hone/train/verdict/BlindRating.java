package dev.hone.train.verdict;

import dev.hone.config.io.AtomicFiles;
import dev.hone.eval.statistics.WinCount;
import dev.hone.hub.Hub;
import dev.hone.reward.judge.label.Ranking;
import dev.hone.reward.judge.label.RatingFolder;
import dev.hone.runtime.ModelVersion;
import dev.hone.text.Message;
import dev.hone.text.data.RowImages;
import dev.hone.train.checkpoint.RunFolder;
import dev.hone.train.report.Advice;
import dev.hone.train.verdict.CheckResult.Effect;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * People's comparison of two models, which settles the verdict of a training or an evaluation.
 *
 * @param out the folder of that verdict
 */
public record BlindRating(Path out, Path model, Path before) {
    /** The prompts of a rating that takes a few minutes. */
    public static final int PROMPTS = 30;

    /** Its name has the digests of both models, so that ratings of other weights do not count. */
    private Path folder() {
        return out.resolve("rating-" + ModelVersion.digest(model) + ModelVersion.digest(before));
    }

    /** The ratings decide, if only a learned reward shows a gain and people have rated enough answers. */
    public Findings settle(Findings found) {
        if (!found.awaitsRating()) { return found; }
        RatingFolder ratings = new RatingFolder(folder());
        WinCount count = WinCount.of(
                Ranking.inProportion(ratings.rankings()).stream().mapToDouble(each -> each.lead(0, 1)).toArray());
        boolean early = ratings.missing().isPresent();
        return Difference.of(count, early)
                .map(wins -> found.without(Effect.UNCONFIRMED)
                        .decidedBy(wins.decides(CheckName.TASK, "judged by people: " + count.describe(early)))
                        .and(ratings.missing().stream()
                                .map(claim -> CheckResult.doubtful(CheckName.JUDGE, claim).with(Effect.MENTIONED))))
                .orElse(found);
    }

    /**
     * Writes the first prompts into a file, and advises the command that rates their answers.
     *
     * @param repeat the words after "repeat this command"
     */
    public Advice ask(Stream<List<Message>> prompts, String chatTemplate, String repeat) {
        Path file = new RunFolder(out).promptsToRate();
        AtomicFiles.replace(file,
                prompts.map(
                        turns -> RowImages.line(Map.of("prompt", turns.stream().map(Message::toMap).toList())) + "\n")
                        .distinct().limit(PROMPTS).collect(Collectors.joining()).getBytes(StandardCharsets.UTF_8));
        return Advice.of("Settle it by a blind rating of a few minutes, and then repeat this command" + repeat
                + ". To rate: hone annotate --model "
                + Hub.withNames(model.toString()) + " --before " + Hub.withNames(before.toString()) + " --data " + file
                + " --out " + folder() + (chatTemplate.matches("[\\w./-]+") ? " --chat_template " + chatTemplate : ""));
    }
}
