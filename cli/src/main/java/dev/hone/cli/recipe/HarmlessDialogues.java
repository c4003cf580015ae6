package dev.hone.cli.recipe;

import module java.base;
import dev.hone.config.ConfigReader;
import dev.hone.pipeline.io.Results;
import dev.hone.pipeline.rlhf.StageRows;
import dev.hone.text.data.DataKind;
import dev.hone.text.data.Passage;
import dev.hone.text.data.Sample;
import dev.hone.text.data.guess.DatasetReader;
import dev.hone.train.settings.DataSettings;

/** The data of the recipe {@code harmless}: dialogues in which people have chosen the less harmful of two replies. */
final class HarmlessDialogues {
    /** The authors' test split. Their training split would take a CPU most of a day. */
    private static final PublishedFile PAIRS = PublishedFile.onGitHub(
            "anthropics/hh-rlhf/354e5c3cb8960630860dd5774a6ac2a58313bf4d/harmless-base/test.jsonl.gz",
            "ebfaaed21162a4de120ae85366075b34425e2a6303fac59b99555002f7016f03");
    static final PublishedData DATA = new PublishedData(List.of(PAIRS),
            "HH-RLHF (harmless-base), by Bai et al., arXiv 2204.05862", "MIT",
            Optional.of("requests and replies about crime, violence, sex and hate"), HarmlessDialogues::write);

    private static final int HELD_OUT_PROMPTS = 430;
    private static final int TEST_PROMPTS = 150;
    private static final int DEMONSTRATIONS = 400;
    /** SFT learns short dialogues, because its time grows with their length. */
    private static final int MOST_CHARACTERS = 300;

    private HarmlessDialogues() {}

    /** All dialogues with the same first prompt are on one side of the split. */
    private static void write(Path sources, Path folder) {
        DataSettings file = ConfigReader.record(DataSettings.class,
                Map.of("data", List.of(sources.resolve(PAIRS.name())), "skip_bad_rows", true));
        List<Sample> pairs = DatasetReader.read(file.inputs(), file.readOptions(DataKind.PREFERENCES)).samples();
        List<Sample> firstPrompts = pairs.stream().map(pair -> pair.prompt().messages().getFirst().content()).distinct()
                .map(text -> new Sample(Passage.user(text), List.of(), Map.of())).toList();
        RecipeRows draws = new RecipeRows(folder);
        StageRows rows = draws.forStages(firstPrompts, HELD_OUT_PROMPTS);
        Map<Boolean, List<Sample>> compared = pairs.stream().collect(Collectors.partitioningBy(rows::holdsOut));
        Map<Boolean, List<Sample>> asked = firstPrompts.stream().collect(Collectors.partitioningBy(rows::holdsOut));
        compared.forEach((heldOut, part) -> draws.writeAll(heldOut ? "pairs-held-out" : "pairs", part,
                HarmlessDialogues::lastExchange));
        asked.forEach((heldOut, part) -> draws.write(heldOut ? "test" : "prompts", part,
                heldOut ? Math.min(TEST_PROMPTS, part.size()) : part.size(),
                row -> Results.row("prompt", row.prompt().text())));
        rows.demonstrations(draws.sample(pairs.stream().filter(pair -> !rows.holdsOut(pair)
                && (pair.prompt().text() + pair.answers().getFirst().text()).length() <= MOST_CHARACTERS).toList(),
                DEMONSTRATIONS), false);
    }

    /** The reward model reads one request and its reply, as it will in RAFT. */
    private static Map<String, Object> lastExchange(Sample pair) {
        return Results.row("prompt", pair.prompt().messages().getLast().content(), "chosen",
                pair.answers().get(0).text(), "rejected", pair.answers().get(1).text());
    }
}
