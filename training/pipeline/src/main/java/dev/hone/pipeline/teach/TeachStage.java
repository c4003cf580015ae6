package dev.hone.pipeline.teach;

import dev.hone.config.Checks;
import dev.hone.config.Config;
import dev.hone.config.io.Notice;
import dev.hone.config.io.Notices;
import dev.hone.eval.GateException;
import dev.hone.pipeline.io.Results;
import dev.hone.pipeline.rater.AnswerSampler;
import dev.hone.pipeline.stage.RowSize;
import dev.hone.pipeline.stage.Stage;
import dev.hone.pipeline.stage.Stage.Makes;
import dev.hone.reward.judge.chat.JudgeReward;
import dev.hone.reward.judge.label.PromptWriter;
import dev.hone.reward.judge.label.RatingFolder;
import dev.hone.reward.registry.Judges;
import dev.hone.rollout.ModelText;
import dev.hone.rollout.sampling.Sampling;
import dev.hone.text.Message;
import dev.hone.text.Role;
import dev.hone.text.annotation.Item;
import dev.hone.text.data.Passage;
import dev.hone.text.data.Sample;
import dev.hone.text.data.guess.DatasetReader;
import dev.hone.train.data.PromptRow;
import dev.hone.train.data.PromptText;
import dev.hone.train.loop.Resources;
import dev.hone.train.memory.Inference;
import dev.hone.train.run.TrainingJob;
import dev.hone.train.settings.DataSettings;
import dev.hone.train.settings.ModelSettings;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CancellationException;
import java.util.stream.Stream;

/** Writes demonstrations for SFT: the replies of a teacher, or the model's own samples, that keep all guidelines. */
public record TeachStage() implements Stage {
    public static final String NAME = "teach";
    /** SFT would learn fewer replies by heart. */
    private static final int LEAST_REPLIES = 8;
    /** A local teacher needs room for several prompts, and for a reply that it must shorten. */
    private static final int TEACHER_TOKENS = 256;

    @Override public String name() { return NAME; }

    @Override public Makes makes() { return Makes.DATA; }

    @Override public List<Class<? extends Record>> settings() {
        return Stream.concat(AnswerSampler.SETTINGS.stream(), Stream.of(TeachSettings.class)).toList();
    }

    @Override public void require(Config config) {
        config.get(TeachSettings.class).checks().chosen();
        config.get(TeachSettings.class).service();
    }

    @Override public void requireData(Config config) { prompts(config); }

    @Override public boolean opensQloraAdapters() { return true; }

    @Override public List<Inference> inferences(Config config, RowSize expected) {
        TeachSettings settings = config.get(TeachSettings.class);
        DataSettings data = config.get(DataSettings.class);
        int given = expected
                .orRead(data.inputs(), () -> DatasetReader.read(data.inputs(), data.promptOptions()).samples()).rows();
        return settings.service().isPresent()
                ? List.of()
                : AnswerSampler.inferences(config, Stream.of(author(config)), settings.replies(given), expected);
    }

    private static Path author(Config config) {
        return config.get(TeachSettings.class).teacher().orElse(config.get(ModelSettings.class).model());
    }

    private static PromptText prompts(Config config) {
        PromptText text = PromptText.load(config.get(ModelSettings.class).model(), config.get(DataSettings.class));
        boolean plain = text.training().stream()
                .noneMatch(row -> row.prompt().prompt() instanceof Passage.Dialogue dialogue
                        && !dialogue.tools().isEmpty())
                && !text.hasImages();
        new Checks().require(plain, "data", "prompts with tools or images", "texts, for written replies",
                "Give hone rlhf --skip sft, so that only reinforcement learning runs.").done();
        return text;
    }

    @Override public Outcome perform(Config config, TrainingJob.RunContext context) {
        TeachSettings settings = config.get(TeachSettings.class);
        Notices notices = Stage.notices(context);
        PromptText text = prompts(config);
        text.warnings().forEach(warning -> notices.notice(Notice.warning("data", warning)));
        AnswerSampler.Settings sampling = config.get(AnswerSampler.Settings.class);
        List<Sample> given = AnswerSampler.shuffled(text.training(), sampling.seed()).stream()
                .limit(settings.mostPrompts())
                .map(PromptRow::prompt).toList();
        List<AutoCloseable> owned = new ArrayList<>();
        try {
            Judges judges = Judges.in(RatingFolder.ofStage(settings.out()), notices);
            Lesson lesson = new Lesson(settings.checks().open(judges, owned), text.modelText(),
                    sampling.maxCompletionLength(), notices);
            Author author = open(config, text, judges, owned, context);
            List<Sample> further = further(author, given, text, settings, sampling.seed());
            if (settings.hasTeacher()) {
                lesson.teach(author, Stream.concat(given.stream(), further.stream()).toList());
            } else {
                lesson.practise(author, given, settings.attempts());
            }
            int missing = settings.furtherPrompts(text.training().size()) - further.size();
            if (missing > 0) {
                notices.notice(Notice.warning("data", "the teacher has written only " + further.size() + " of "
                        + (further.size() + missing) + " further prompts"));
            }
            return write(lesson, settings, further.size(), notices);
        } catch (CancellationException stopped) {
            return Outcome.UNFINISHED;
        } finally {
            Resources.close(owned);
        }
    }

    private static Author open(Config config, PromptText student, Judges judges, List<AutoCloseable> owned,
            TrainingJob.RunContext context) {
        TeachSettings settings = config.get(TeachSettings.class);
        if (settings.service().isPresent()) {
            JudgeReward service = judges.open(settings.service().get(), "teacher");
            owned.add(service);
            return Author.hosted(service, context.stop());
        }
        ModelText text = settings.teacher().map(folder -> ModelText.open(folder, "")).orElse(student.modelText());
        new Checks().require(!settings.hasTeacher() || text.template().isPresent(), "teacher", author(config),
                "a chat model").done();
        int limit = Math.max(config.get(AnswerSampler.Settings.class).maxCompletionLength(),
                settings.hasTeacher() ? TEACHER_TOKENS : 0);
        AnswerSampler.Source source = new AnswerSampler(config.with(Map.of("max_completion_length", limit)),
                new PromptText(text, List.of(), List.of(), Optional.empty(), List.of()), settings.out(), context)
                .open(author(config), Sampling.GREEDY);
        owned.add(source);
        return Author.local(source, text, settings.hasTeacher());
    }

    /** New last messages after the system prompt of a given one. None is a copy of a held-out prompt. */
    private static List<Sample> further(Author teacher, List<Sample> given, PromptText text, TeachSettings settings,
            long seed) {
        List<Message> system = given.getFirst().prompt().messages().stream().filter(turn -> turn.role() == Role.SYSTEM)
                .toList();
        PromptWriter writer = new PromptWriter(
                given.stream().map(row -> row.prompt().messages().getLast().content()).toList(),
                new Random(seed));
        writer.exclude(text.evaluation().stream().map(PromptRow::text).toList());
        return writer.write(settings.furtherPrompts(text.training().size()), dialogues -> teacher.reply(dialogues, 0))
                .stream()
                .map(prompt -> new Sample(
                        new Passage.Dialogue(Stream.concat(system.stream(), Stream.of(Message.user(prompt))).toList()),
                        List.of(), Map.of()))
                .toList();
    }

    private static Outcome write(Lesson lesson, TeachSettings settings, int further, Notices notices) {
        boolean few = lesson.passing().size() < LEAST_REPLIES;
        List<Lesson.Reply> replies = few && !settings.hasTeacher()
                ? lesson.harmless().stream().limit(4 * LEAST_REPLIES).toList()
                : lesson.passing();
        if (replies.size() < LEAST_REPLIES) {
            throw new GateException("SFT needs at least " + LEAST_REPLIES + " replies, but only " + lesson.summary()
                    + ". "
                    + lesson.neverKept().stream().findFirst().map("Above all, "::concat).orElse(
                            "Give a " + (settings.hasTeacher() ? "stronger " : "")
                                    + "--teacher or more prompts. With --skip sft,"
                                    + " reinforcement learning starts from your model, and also rewards single guidelines"));
        }
        notices.accept(lesson.summary() + (few ? ". SFT learns the " + replies.size() + " that keep the most" : ""));
        lesson.neverKept().forEach(text -> notices.notice(Notice.warning("data", text)));

        Results.replaceRows(settings.out().resolve(ROWS), replies.stream().map(each -> Results.row("prompt",
                Item.turns(each.prompt().prompt().messages()), "completion",
                List.of(Message.assistant(each.text()).toMap()))));
        return new Outcome(true,
                new TreeMap<>(Map.of("replies", (double) replies.size(), "further_prompts", (double) further)));
    }
}
