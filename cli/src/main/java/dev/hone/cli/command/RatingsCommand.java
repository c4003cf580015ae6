package dev.hone.cli.command;

import module java.base;
import dev.hone.cli.Command;
import dev.hone.cli.Terminal;
import dev.hone.config.Setting;
import dev.hone.config.SettingGroup;
import dev.hone.config.io.Notice;
import dev.hone.eval.VersionRatings;
import dev.hone.eval.judge.RatingSummary;
import dev.hone.reward.judge.label.RatingFolder;
import dev.hone.serve.Json;

/** {@code hone ratings}: the share of good ratings for each version in a recorder's folder, or a blind comparison. */
public final class RatingsCommand extends Command {
    @SettingGroup("Ratings")
    record Settings(
            @Setting(required = true, doc = "Folders of recorders, or a folder above those of a service's instances."
                    + " Or one folder of a blind comparison.")
            List<Path> data,
            @Setting(value = "false", doc = "Print one JSON object instead of the tables.")
            boolean json) {}

    public RatingsCommand() { super("ratings", List.of(Settings.class)); }

    @Override public List<String> bare(List<String> words) { return List.of("data"); }

    @Override public int run(Call call, Terminal terminal) {
        Settings settings = call.get(Settings.class);
        Optional<RatingSummary> blind = settings.data().size() == 1
                ? RatingFolder.latest(settings.data().getFirst()).map(RatingSummary::of)
                : Optional.empty();
        if (blind.isPresent()) {
            (settings.json() ? List.of(Json.text(blind.get().json())) : blind.get().lines()).forEach(terminal::result);
            return 0;
        }
        VersionRatings ratings = VersionRatings.read(settings.data());
        ratings.warnings().forEach(text -> Notice.warning("damaged_file", text).sendTo(terminal::note));
        if (settings.json()) {
            terminal.result(Json.text(ratings));
        } else if (ratings.models().isEmpty()) {
            terminal.result("The recorder has no replies yet.");
        } else {
            ratings.models().forEach(model -> print(model, terminal));
        }
        return 0;
    }

    private static void print(VersionRatings.Model model, Terminal terminal) {
        terminal.result("model " + model.name());
        terminal.table(model.versions().stream().map(VersionRatings.Version::cells).toList());
        model.versions().stream().filter(version -> !version.location().isEmpty())
                .forEach(version -> terminal.result(version.version() + " is " + version.location()));
        for (VersionRatings.Comparison comparison : model.comparisons()) {
            terminal.result(comparison.headline());
            comparison.warnings().forEach(text -> Notice.warning("ratings", text).sendTo(terminal::note));
        }
        model.notes().forEach(terminal::result);
        terminal.result("");
    }
}
