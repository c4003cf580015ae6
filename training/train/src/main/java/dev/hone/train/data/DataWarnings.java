package dev.hone.train.data;

import module java.base;
import dev.hone.model.AdapterFolder;
import dev.hone.model.HubConfig;
import dev.hone.text.Role;
import dev.hone.text.data.DataKind;
import dev.hone.text.data.Dataset;
import dev.hone.text.data.DialogueFormat;
import dev.hone.text.data.Passage;
import dev.hone.text.data.Sample;
import dev.hone.text.data.Seams;
import dev.hone.text.encode.EncodedDataset;
import dev.hone.text.encode.LostWords;
import dev.hone.text.encode.RewrittenSamples;
import dev.hone.text.encode.ScorerInput;
import dev.hone.text.encode.UnwrittenCalls;
import dev.hone.text.template.ChatTemplate;

/** Warnings about data that can be read, but probably not as the user means it. */
final class DataWarnings {
    private DataWarnings() {}

    /**
     * @param evaluation held-out samples
     * @param scorer how a model with a score head reads the rows
     */
    static List<String> of(Dataset training, Optional<Dataset> evaluation, DataKind kind,
            Optional<ChatTemplate> template, Optional<ScorerInput> scorer) {
        boolean paired = scorer.filter(input -> input.format() == ScorerInput.Format.PAIR).isPresent();
        boolean readsCalls = scorer.filter(input -> input.reasoning() != ScorerInput.Reasoning.AUTO).isPresent();
        if (!readsCalls) { UnwrittenCalls.refuse(training, template); }
        boolean demonstrations = kind == DataKind.DEMONSTRATIONS;
        Optional<String> form = template.isEmpty()
                ? Seams.warning(training).or(() -> kind == DataKind.PROMPTS ? answered(training) : Optional.empty())
                : demonstrations ? unwrittenTools(training, template.get()) : unmarked(training);
        return Stream
                .of(form.filter(_ -> !paired),
                        LostWords.warning(training, template, scorer.isEmpty()),
                        RewrittenSamples.warning(training, template),
                        evaluation.flatMap(held -> seen(training.samples(), held.samples())))
                .flatMap(Optional::stream).toList();
    }

    private static Optional<String> unwrittenTools(Dataset dataset, ChatTemplate template) {
        boolean tools = dataset.samples().stream()
                .anyMatch(sample -> sample.prompt() instanceof Passage.Dialogue prompt && !prompt.tools().isEmpty());
        return tools && !template.writesTools()
                ? Optional.of("the rows have tools, but the chat template does not render them: choose a template"
                        + " with tool support, or remove the column")
                : Optional.empty();
    }

    /** Warns about prompts that are dialogues in plain text and end with a reply. */
    private static Optional<String> answered(Dataset dataset) {
        for (DialogueFormat format : List.of(DialogueFormat.HH, DialogueFormat.HASHES)) {
            long found = dataset.samples().stream().flatMap(sample -> format.split(sample.prompt().text()).stream())
                    .filter(turns -> turns.size() > 1 && turns.getLast().role() == Role.ASSISTANT).count();
            if (found > 0) {
                return Optional.of(String.format(Locale.ROOT,
                        "%,d prompts are dialogues that end with a reply, which stays in the prompt: to remove it,"
                                + " choose a chat_template, such as human-assistant",
                        found));
            }
        }
        return Optional.empty();
    }

    /** Warns about dialogues that are written as text although there is a chat template. */
    private static Optional<String> unmarked(Dataset dataset) {
        for (DialogueFormat format : List.of(DialogueFormat.HH, DialogueFormat.HASHES)) {
            long found = dataset.samples().stream().filter(sample -> sample.prompt() instanceof Passage.Plain plain
                    && format.split(plain.text()).isPresent()).count();
            if (found > 0) {
                return Optional.of(String.format(Locale.ROOT,
                        "%,d prompts look like dialogues in plain text and are used without the chat template: set"
                                + " dialogue_format: %s, or chat_template: none if this is intended",
                        found, format.name().toLowerCase(Locale.ROOT)));
            }
        }
        return Optional.empty();
    }

    /** Warns about rows with more tokens than the model was built for. Rotary positions accept them without an error. */
    static Optional<String> beyondPositions(Path model, EncodedDataset rows) {
        Path weights = AdapterFolder.weights(model);
        if (!Files.isRegularFile(weights.resolve("config.json"))) { return Optional.empty(); }
        HubConfig config = HubConfig.read(weights);
        int positions = config.json().path("max_position_embeddings").asInt(Integer.MAX_VALUE);
        boolean stretched = config.json().findValue("factor") != null;
        long longer = rows.examples().stream().filter(row -> IntStream.range(0, row.packed().sequences())
                .anyMatch(answer -> row.packed().length(answer) > positions)).count();
        return longer == 0 || stretched
                ? Optional.empty()
                : Optional.of(String.format(Locale.ROOT, "%,d %s more tokens than the model's %,d positions, so it"
                        + " may read the end badly: shorten the text, or lower max_length", longer,
                        longer == 1 ? "row has" : "rows have", positions));
    }

    /** Warns about held-out rows with a prompt of the training rows. */
    static Optional<String> seen(List<Sample> training, List<Sample> held) {
        if (held.isEmpty()) { return Optional.empty(); }
        List<UUID> prompts = held.stream().flatMap(sample -> PromptGroups.key(sample).stream())
                .map(PromptGroups::digest).toList();
        Set<UUID> unseen = PromptGroups.unseen(prompts, training);
        long both = prompts.stream().filter(prompt -> !unseen.contains(prompt)).count();
        return both == 0
                ? Optional.empty()
                : Optional.of(String.format(Locale.ROOT,
                        "%,d of %,d held-out rows have a prompt that is also in the training rows, so the evaluation"
                                + " is too optimistic, and the verdict leaves them out: give rows with other prompts as eval_data",
                        both, held.size()));
    }
}
