package dev.hone.cli.command;

import dev.hone.cli.Command;
import dev.hone.cli.Terminal;
import dev.hone.config.Setting;
import dev.hone.config.SettingGroup;
import dev.hone.reward.RewardInput;
import dev.hone.reward.guideline.Assessment;
import dev.hone.reward.guideline.GuidelineReward;
import dev.hone.reward.judge.chat.ChatReply;
import dev.hone.reward.judge.chat.JudgeException;
import dev.hone.reward.registry.Judges;
import dev.hone.reward.registry.RewardRules;
import dev.hone.rollout.StopReason;
import dev.hone.text.Message;
import dev.hone.text.data.Passage;
import dev.hone.text.data.Sample;
import dev.hone.train.checkpoint.OutFiles;
import dev.hone.train.checkpoint.OutFolder;
import dev.hone.train.loop.Resources;
import dev.hone.train.report.GuidelineReport;
import dev.hone.train.report.ReportPage;
import dev.hone.train.settings.ColumnSettings;
import dev.hone.train.verdict.GuidelineTable;
import dev.hone.train.verdict.Measurement;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/** {@code hone evaluate --url}: tests a model on a server by guidelines. {@link EvaluateCommand} hands over to it. */
final class RemoteEvaluateCommand extends Command {
    @SettingGroup("Evaluation")
    record Settings(
            @Setting(required = true, files = true, doc = GuidelineReward.Settings.FILE)
            Path guidelines,
            @Setting(doc = GuidelineReward.Settings.RATER)
            String rater,
            @Setting(required = true, doc = "Folder for guidelines.json and report.html.")
            Path out) {}

    RemoteEvaluateCommand() { super("evaluate", List.of(Endpoint.class, ColumnSettings.class, Settings.class)); }

    @Override public OutFolder claim(Call call, Consumer<String> notes) {
        OutFolder.keepPrivate(call.get(Settings.class).out(), call.get(Endpoint.class).data());
        return OutFolder.claim(call.get(Settings.class).out(), notes, OutFiles.EVALUATION);
    }

    @Override public int run(Call call, Terminal terminal) {
        Endpoint endpoint = call.get(Endpoint.class);
        Settings settings = call.get(Settings.class);
        RewardRules.Chosen guidelines = new GuidelineReward.Settings(settings.guidelines(), settings.rater()).chosen();
        List<Sample> prompts = endpoint.prompts(call.get(ColumnSettings.class));
        List<AutoCloseable> owned = new ArrayList<>();
        try {
            GuidelineReward reward = (GuidelineReward) Judges.in(settings.out(), terminal::note)
                    .openChecked(guidelines, owned).function();
            // The server can have a new model under its old name, so its replies are not stored.
            GuidelineTable table = GuidelineTable.of(reward, List.of(),
                    replies(prompts, endpoint.answer(prompts, Judges.withoutCache(terminal::note))));
            JudgeException.requireScore(table.after().stream().map(Assessment::keepsAll).toList());
            GuidelineReport report = table.report();
            report.write(settings.out());
            report.addTo(new ReportPage("Evaluation",
                    "Answers that keep all guidelines: " + report.rows().getLast().after().orElseThrow())
                    .subtitle(endpoint.service().label())).write(settings.out().resolve("report.html"));
            report.lines().forEach(terminal::result);
            terminal.result("written to " + settings.out());
            return 0;
        } finally {
            Resources.close(owned);
        }
    }

    /** A missing reply counts as an empty one. Copies of a prompt count once. */
    private static List<Measurement.Reply> replies(List<Sample> prompts, List<ChatReply> replies) {
        Map<Passage, Integer> rows = new HashMap<>();
        return IntStream.range(0, prompts.size()).mapToObj(i -> {
            Sample asked = prompts.get(i);
            List<Message> turns = asked.prompt().messages();
            return Measurement.Reply.of(rows.computeIfAbsent(asked.prompt(), _ -> i), asked, turns.getLast().content(),
                    RewardInput.of(turns, replies.get(i).text().orElse(""), new int[0], StopReason.END_TOKEN,
                            asked.facts()));
        }).toList();
    }
}
