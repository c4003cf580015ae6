package dev.hone.pipeline.teach;

import dev.hone.config.Checks;
import dev.hone.config.Setting;
import dev.hone.config.SettingGroup;
import dev.hone.reward.guideline.GuidelineReward;
import dev.hone.reward.guideline.Guidelines;
import dev.hone.reward.judge.chat.JudgeReward;
import dev.hone.reward.judge.label.PromptWriter;
import dev.hone.reward.registry.Judges;
import dev.hone.text.Message;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/** The guidelines and the teacher of a {@link TeachStage}. The key {@code model} names the student. */
@SettingGroup("Teacher")
public record TeachSettings(
        @Setting(files = true, required = true, doc = GuidelineReward.Settings.FILE)
        Path guidelines,
        @Setting(doc = GuidelineReward.Settings.RATER)
        String rater,
        @Setting(names = Setting.Names.MODEL, others = "teacher_url", doc = "Folder or hub name of the teacher.")
        Optional<Path> teacher,
        @Setting(doc = "The teacher, if it is a service: a URL, or judge(url=…).")
        String teacherUrl,
        @Setting(min = 0, max = 100_000, doc = "Number of further prompts that the teacher writes. Default: as many as the given ones"
                + " lack of " + TeachSettings.ENOUGH_PROMPTS + ".")
        Optional<Integer> teacherPrompts,
        @Setting(min = 1, doc = "Maximum number of given prompts that get a reply. Default: " + TeachSettings.TAUGHT
                + ", or " + TeachSettings.PRACTISED + " without a teacher.")
        Optional<Integer> taughtPrompts,
        @Setting(value = "8", min = 1, doc = "Without a teacher: the most samples for each prompt.")
        int attempts,
        @Setting(required = true, doc = "Folder for the demonstrations.")
        Path out) {
    static final int ENOUGH_PROMPTS = 300;
    static final int TAUGHT = 1000;
    /** Each prompt needs several samples, so this number keeps the stage within minutes on a CPU. */
    static final int PRACTISED = 96;

    public TeachSettings {
        new Checks().require(teacherPrompts.orElse(0) == 0 || teacher.isPresent() || !teacherUrl.isEmpty(),
                "teacher_prompts",
                teacherPrompts.orElse(0), "0 without a teacher", "Add --teacher.").done();
    }

    public boolean hasTeacher() { return teacher.isPresent() || !teacherUrl.isEmpty(); }

    Optional<JudgeReward.Settings> service() {
        return Optional.of(teacherUrl).filter(url -> !url.isEmpty())
                .map(url -> Judges.parse(url, Map.of(), JudgeReward.Mode.SCORE));
    }

    public GuidelineReward.Settings checks() { return new GuidelineReward.Settings(guidelines, rater); }

    int mostPrompts() { return taughtPrompts.orElse(hasTeacher() ? TAUGHT : PRACTISED); }

    int furtherPrompts(int given) {
        return teacherPrompts.orElse(hasTeacher() ? Math.max(0, ENOUGH_PROMPTS - given) : 0);
    }

    /** The number of prompts that get a reply. */
    public int prompts(int given) { return Math.min(given, mostPrompts()) + furtherPrompts(given); }

    /** The most replies that are written and checked. */
    public int replies(int given) { return prompts(given) * (hasTeacher() ? 2 : attempts); }

    /**
     * The most requests and tokens of a hosted teacher.
     *
     * @param tokens of a prompt with its answer
     */
    public Optional<String> forecast(int given, int tokens) {
        return service().map(settings -> JudgeReward.forecast(settings, "teacher",
                model -> model.forecast("replies, corrections and prompts",
                        replies(given) + PromptWriter.requests(furtherPrompts(given)),
                        model.request(List.of(Message.system(Guidelines.read(guidelines).instructions())),
                                OptionalLong.empty()),
                        tokens)));
    }
}
