package dev.hone.cli.command;

import module java.base;
import dev.hone.cli.Command;
import dev.hone.cli.Terminal;
import dev.hone.config.Checks;
import dev.hone.config.Setting;
import dev.hone.config.SettingGroup;
import dev.hone.pipeline.io.Results;
import dev.hone.reward.NamedReward;
import dev.hone.reward.judge.chat.JudgeException;
import dev.hone.reward.judge.chat.JudgeReward;
import dev.hone.reward.judge.label.Labeller;
import dev.hone.reward.judge.label.Rewording;
import dev.hone.reward.judge.label.TaskWriter;
import dev.hone.reward.registry.Judges;
import dev.hone.reward.registry.RewardRules;
import dev.hone.text.data.Sample;
import dev.hone.train.checkpoint.OutFolder;
import dev.hone.train.data.AnyData;
import dev.hone.train.loop.Resources;
import dev.hone.train.settings.ColumnSettings;

/** {@code hone label}: a chat model scores or compares the answers in a data set, or writes similar rows. */
public final class LabelCommand extends Command {
    @SettingGroup("Labels")
    record Settings(
            @Setting(names = Setting.Names.DATASET, required = true, doc = "Files, folders or globs: .jsonl, .json, .csv, .parquet. Rows have a prompt with completion, responses, or chosen and rejected; or messages.")
            List<String> data,
            @Setting(doc = "Chat model that labels the data: its URL, or"
                    + " judge(url=http://localhost:8000/v1, mode=pairs).")
            List<String> judge,
            @Setting(doc = "Reward that labels the data instead of a judge; docs/rewards.md lists them.")
            List<String> reward,
            @Setting(doc = "File for the labelled rows; none = standard output.")
            Optional<Path> out,
            @Setting(value = "0", min = 0, doc = "Number of new dialogues to write instead of labelling. Their tasks"
                    + " resemble the prompts in the data.")
            int dialogues,
            @Setting(value = "1", min = 1, doc = "Number of user turns in each new dialogue.")
            int turns,
            @Setting(value = "0", min = 0, max = 100, doc = "Number of copies of each row to write instead of"
                    + " labelling. In each copy, the model has reworded the first request.")
            int reword,
            @Setting(value = "42", doc = "Seed for new dialogues and wordings.")
            long seed) {
        Settings {
            new Checks().require(reword == 0 || dialogues == 0, "reword", reword, "no value together with dialogues")
                    .require(judge.isEmpty() != reward.isEmpty(), "judge",
                            judge.isEmpty() ? "nothing" : "both judge and reward", "one of judge and reward",
                            "Give --judge URL or --reward NAME.")
                    .require(reward.isEmpty() || dialogues + reword == 0, "reward", reward,
                            "no value with dialogues or reword", "Only a --judge writes texts.")
                    .done();
        }
    }

    public LabelCommand() { super("label", List.of(Settings.class, ColumnSettings.class)); }

    @Override public OutFolder claim(Call call, Consumer<String> notes) {
        return OutFolder.claimFile(call.get(Settings.class).out());
    }

    @Override public int run(Call call, Terminal terminal) {
        Settings settings = call.get(Settings.class);
        if (!settings.reward().isEmpty()) { return labelByReward(call, terminal); }
        JudgeReward.Settings model = Judges.parse(String.join(",", settings.judge()), Map.of(), JudgeReward.Mode.SCORE);
        List<Sample> rows = AnyData.read("data", settings.data(), call.get(ColumnSettings.class), terminal::note);
        Judges judges = Judges.beside(settings.out(), terminal::note);
        try (Results results = new Results(settings.out(), terminal::result); JudgeReward judge = judges.open(model)) {
            judges.test(judge);
            if (settings.dialogues() > 0) {
                write(settings, rows, judge, results, terminal);
            } else if (settings.reword() > 0) {
                Rewording rewording = new Rewording(judge, settings.reword(), settings.seed());
                terminal.note(String.format(Locale.ROOT, "%,d rows written", rewording.write(rows, results::write)));
                left(rewording.left(), terminal);
            } else {
                label(rows, new Labeller(NamedReward.of("judge", judge)), results, terminal);
            }
            results.complete();
            return 0;
        }
    }

    private static int labelByReward(Call call, Terminal terminal) {
        Settings settings = call.get(Settings.class);
        List<RewardRules.Chosen> chosen = RewardRules.parse(settings.reward());
        new Checks().require(chosen.size() == 1, "reward", chosen.size() + " rewards", "one reward").done();
        List<Sample> rows = AnyData.read("data", settings.data(), call.get(ColumnSettings.class), terminal::note);
        List<AutoCloseable> opened = new ArrayList<>();
        try (Results results = new Results(settings.out(), terminal::result)) {
            NamedReward reward = Judges.beside(settings.out(), terminal::note).openChecked(chosen.getFirst(), opened);
            label(rows, new Labeller(reward), results, terminal);
            results.complete();
            return 0;
        } finally {
            Resources.close(opened);
        }
    }

    private static void label(List<Sample> rows, Labeller labeller, Results results, Terminal terminal) {
        labeller.label(rows, results::write);
        terminal.note(String.format(Locale.ROOT, "%,d rows labelled", labeller.rows()));
        labeller.summary().forEach(notice -> notice.sendTo(terminal::note));
        if (labeller.rows() == 0) { throw new JudgeException("labelled no row", labeller.left()); }
    }

    private static void write(Settings settings, List<Sample> seeds, JudgeReward judge, Results results,
            Terminal terminal) {
        TaskWriter writer = new TaskWriter(judge, seeds.stream().map(LabelCommand::task).distinct().toList(),
                settings.turns(), settings.seed());
        int written = writer.write(settings.dialogues(), results::write);
        terminal.note(written + " dialogues written" + (written < settings.dialogues()
                ? " of " + settings.dialogues() + ": the model produced no more new tasks. Add seed tasks, or raise"
                        + " the temperature in judge(…)"
                : ""));
        left(writer.left(), terminal);
    }

    /** A plain text is a task itself. */
    private static String task(Sample sample) {
        return (sample.prompt().isBlank() && !sample.answers().isEmpty()
                ? sample.answers().getFirst()
                : sample.prompt())
                .text();
    }

    private static void left(Map<String, Integer> left, Terminal terminal) {
        left.forEach((reason, count) -> terminal.note(count + " left out: " + reason));
    }
}
