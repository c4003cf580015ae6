package dev.hone.pipeline.io;

import module java.base;
import dev.hone.config.Checks;
import dev.hone.config.Config;
import dev.hone.config.ConfigReader;
import dev.hone.config.Setting;
import dev.hone.config.SettingGroup;
import dev.hone.config.io.AtomicFiles;
import dev.hone.config.io.Notice;
import dev.hone.hub.Hub;
import dev.hone.model.HubConfig;
import dev.hone.reward.judge.label.AnswerSet;
import dev.hone.reward.judge.label.RatingFolder;
import dev.hone.rollout.ReplyDecoder;
import dev.hone.rollout.StopReason;
import dev.hone.text.Message;
import dev.hone.text.Role;
import dev.hone.text.annotation.AnnotationFolder;
import dev.hone.text.data.ImageOptions;
import dev.hone.text.data.Passage;
import dev.hone.text.data.Sample;
import dev.hone.train.checkpoint.OutFiles;
import dev.hone.train.checkpoint.OutFolder;
import dev.hone.train.data.AnyData;
import dev.hone.train.run.InputDigests;
import dev.hone.train.settings.ColumnSettings;
import dev.hone.train.settings.ModelSettings;
import dev.hone.train.verdict.ReplyWriter;

/**
 * Lets two models answer the same prompts, so that people can compare the answers without knowing their authors.
 *
 * @param config from the {@link #reader}
 */
public record BlindComparison(Config config, Consumer<String> notes) {
    /** The file that identifies the models, prompts and settings from which the answers were written. */
    private static final String DIGEST = ".inputs";

    @SettingGroup("Blind comparison")
    record Settings(
            @Setting(names = Setting.Names.MODEL, required = true, doc = "Model to compare with.")
            Path before,
            @Setting(names = Setting.Names.DATASET, required = true, doc = "Files with prompts.")
            List<String> data,
            @Setting(files = true, doc = "Chat template of both models; empty = their own.")
            String chatTemplate,
            @Setting(doc = "Variables of the chat template, such as enable_thinking=false.")
            Map<String, String> chatTemplateKwargs,
            @Setting(required = true, doc = "Folder for the answers and the ratings.")
            Path out) {}

    public BlindComparison { require(config); }

    public static ConfigReader reader() {
        return ConfigReader.of(List.of(ModelSettings.class, Settings.class, ColumnSettings.class,
                TextGenerator.Settings.class, WeightSettings.class));
    }

    /** Takes the settings of the answers from values that also configure the page. */
    public static Config config(Map<String, Object> values, String source) {
        ConfigReader reader = reader();
        Map<String, Object> known = new HashMap<>(values);
        known.keySet().removeIf(key -> !reader.knows(key));
        return reader.bind(known, source);
    }

    public static void require(Config config) {
        Settings settings = config.get(Settings.class);
        AnnotationFolder logs = new AnnotationFolder(settings.out());
        boolean free = new RatingFolder(settings.out()).isAsked()
                ? Files.exists(settings.out().resolve(DIGEST))
                : !logs.isRecorded() && logs.records().toFile().length() == 0;
        new Checks().require(!settings.data().isEmpty(), "data", "nothing", "files with prompts for both models")
                .require(!settings.before().equals(config.get(ModelSettings.class).model()), "before",
                        settings.before(), "two different models")
                .require(free, "out", settings.out(), "a folder without other annotations",
                        "Name a new folder for the comparison.")
                .done();
    }

    /** Lets both models answer, one after the other, unless the folder has their answers. */
    public RatingFolder write() {
        Settings settings = config.get(Settings.class);
        OutFolder.keepPrivate(settings.out(), settings.data());
        try (OutFolder _ = OutFolder.claim(settings.out(), notes, OutFiles.RATINGS)) {
            return ask();
        }
    }

    private RatingFolder ask() {
        Settings settings = config.get(Settings.class);
        RatingFolder folder = new RatingFolder(settings.out());
        List<Path> models = List.of(config.get(ModelSettings.class).model(), settings.before());
        models.forEach(HubConfig::requireFolder);
        List<Passage.Dialogue> prompts = AnyData.read("data", settings.data(),
                config.get(ColumnSettings.class).readOptions().withImages(ImageOptions.ANY), notes).stream()
                .map(BlindComparison::prompt).distinct().toList();
        String digest = digest(settings, prompts);
        Path stored = folder.path().resolve(DIGEST);
        if (folder.isAsked() && Results.text(stored).equals(digest)) { return folder; }
        new Checks().require(new AnnotationFolder(folder.path()).judgements().toFile().length() == 0, "out",
                folder.path(), "a folder without ratings for other models, prompts or generation settings",
                "Name a new folder, or continue that comparison: " + Results.commandLine(folder.command())).done();
        AtomicFiles.createFolder(folder.path());
        AtomicFiles.replace(stored, new byte[0]);
        String system = ReplyWriter.savedSystemPrompt(models.stream());
        List<List<AnswerSet.Answer>> answers = models.stream().map(model -> answers(model, prompts, system)).toList();
        long truncated = answers.stream().flatMap(List::stream).filter(AnswerSet.Answer::truncated).count();
        if (truncated > 0) {
            Notice.warning("truncated", truncated + " answers reach the length limit: raise --max_new_tokens before"
                    + " people rate them").sendTo(notes);
        }
        folder.ask(IntStream.range(0, prompts.size()).mapToObj(i -> AnswerSet.of(
                new Sample(instructed(prompts.get(i), system), List.of(), Map.of()),
                answers.stream().map(each -> each.get(i)).toList()))
                .toList());
        AtomicFiles.replace(stored, digest.getBytes(StandardCharsets.UTF_8));
        return folder;
    }

    private static Passage.Dialogue prompt(Sample row) {
        Passage prompt = AnswerSet.withPrompt(row).prompt();
        return prompt instanceof Passage.Dialogue dialogue
                ? dialogue
                : new Passage.Dialogue(List.of(Message.user(prompt.text())));
    }

    private static Passage.Dialogue instructed(Passage.Dialogue prompt, String system) {
        return system.isEmpty() || prompt.messages().getFirst().role() == Role.SYSTEM
                ? prompt
                : prompt.with(Stream.concat(Stream.of(Message.system(system)), prompt.messages().stream()).toList());
    }

    private List<AnswerSet.Answer> answers(Path model, List<Passage.Dialogue> prompts, String system) {
        Settings settings = config.get(Settings.class);
        String name = Hub.named(model.toString());
        try (TextGenerator generator = TextGenerator.open(
                Config.with(config.get(ModelSettings.class), Map.of("model", model.toString())),
                config.get(WeightSettings.class), settings.chatTemplate(), settings.chatTemplateKwargs(),
                config.get(TextGenerator.Settings.class), 1, List.of(), notes)) {
            notes.accept(name + " answers " + prompts.size() + " prompts");
            ReplyDecoder replies = generator.model().text().replies();
            return generator
                    .generate(prompts.stream()
                            .map(each -> instructed(each, generator.model().template().isPresent() ? system : ""))
                            .toList(), generator.config())
                    .stream()
                    .map(rollout -> new AnswerSet.Answer(name,
                            TextGenerator.reply(rollout, replies.withTools(prompts.get(rollout.prompt()).tools())),
                            rollout.stop() == StopReason.LENGTH))
                    .toList();
        }
    }

    private String digest(Settings settings, List<Passage.Dialogue> prompts) {
        return InputDigests.sha256(Stream.concat(
                Stream.of(InputDigests.of(List.of(config.get(ModelSettings.class), settings)),
                        new TreeMap<>(settings.chatTemplateKwargs()), config.get(TextGenerator.Settings.class),
                        config.get(WeightSettings.class)).map(String::valueOf),
                prompts.stream().map(Passage::text)));
    }
}
