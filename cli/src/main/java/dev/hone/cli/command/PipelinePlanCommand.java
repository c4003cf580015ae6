package dev.hone.cli.command;

import module java.base;
import dev.hone.cli.Command;
import dev.hone.cli.ModelNames;
import dev.hone.cli.Terminal;
import dev.hone.cli.pipeline.PipelineCommand;
import dev.hone.cli.pipeline.RlhfCommand;
import dev.hone.cli.pipeline.StageFlags;
import dev.hone.config.Config;
import dev.hone.config.ConfigException;
import dev.hone.config.Setting;
import dev.hone.config.SettingGroup;
import dev.hone.config.YamlFile;
import dev.hone.model.hub.Models;
import dev.hone.pipeline.plan.Overrides;
import dev.hone.pipeline.plan.PipelineEstimate;
import dev.hone.pipeline.plan.PipelineFile;
import dev.hone.pipeline.plan.PipelineFit;
import dev.hone.pipeline.plan.PipelinePlan;
import dev.hone.pipeline.plan.PipelineSettings;
import dev.hone.pipeline.plan.PipelineSite;
import dev.hone.pipeline.rlhf.Rlhf;
import dev.hone.pipeline.rlhf.RlhfSettings;
import dev.hone.train.settings.ForecastSettings.DeviceKind;

/** {@code hone plan} for {@code hone rlhf} or a pipeline file: prints the needs of all stages, and reads no weights. */
final class PipelinePlanCommand extends Command {
    private static final String RLHF = "rlhf";
    private static final String PIPELINE = "pipeline";
    private static final Pattern FLAG = Pattern.compile("--(device|main[_-]memory)(?:=(.*))?");

    @SettingGroup("Plan")
    record Settings(
            @Setting(doc = "Type of the devices, such as h100. Default: the devices of this machine.")
            Optional<DeviceKind> device,
            @Setting(above = 0, doc = "Main memory of a host in GB. Default: that of this machine; no limit with device.")
            Optional<Double> mainMemory) {
        PipelineSite site(Path out, Consumer<String> notes) {
            PipelineSite here = PipelineSite.local(config -> ModelNames.withData(config, Models.names(notes)), out,
                    Optional.empty());
            PipelineSite site = device.map(here::on).orElse(here);
            return mainMemory.map(gigabytes -> site.with(gigabytes * 1e9, site.disk())).orElse(site);
        }
    }

    PipelinePlanCommand() { super("plan", List.of(Settings.class)); }

    /** The position of the command or the file: the first word that is neither a flag nor its value. */
    private static OptionalInt subject(List<String> words) {
        return IntStream.range(0, words.size())
                .filter(i -> !words.get(i).startsWith("--") && (i == 0 || !words.get(i - 1).matches("--[^=]+")))
                .findFirst();
    }

    /** Whether the words name {@code rlhf}, {@code pipeline} or a file with stages. */
    static boolean applies(List<String> words) {
        return subject(words).stream().mapToObj(words::get).anyMatch(word -> isCommand(word) || hasStages(word));
    }

    private static boolean isCommand(String word) {
        return List.of(RLHF, PIPELINE).contains(word) && !new File(word, "config.json").exists();
    }

    private static boolean hasStages(String file) {
        try {
            return new File(file).isFile() && !file.endsWith(".gguf")
                    && !YamlFile.staged(Path.of(file), PipelineFile.STAGES).sections().isEmpty();
        } catch (ConfigException other) {
            return false; // the reader of a single run's settings reports the mistakes
        }
    }

    @Override public List<String> arguments(List<String> words) { return PlanFlags.of(words, FLAG).own(); }

    @Override public int run(Call call, Terminal terminal) {
        List<String> words = new ArrayList<>(PlanFlags.of(call.words().subList(1, call.words().size()), FLAG).rest());
        String subject = words.remove(subject(words).orElseThrow());
        if (!isCommand(subject)) { words.addFirst(subject); }
        Settings settings = call.get(Settings.class);
        Command command = subject.equals(RLHF) ? new RlhfCommand() : new PipelineCommand();
        if (subject.equals(RLHF) && words.stream().noneMatch(word -> word.matches("--out(=.*)?"))) {
            words.addAll(List.of("--out", "runs/new"));
        }
        Config config = command.reader().parse(command.arguments(words), command.bare(words));
        Overrides overrides = StageFlags.parse(words, command.reader());
        if (subject.equals(RLHF)) {
            Rlhf.plan(config, overrides, call.commands().stages(),
                    settings.site(config.get(RlhfSettings.class).out(), terminal::note), terminal::note,
                    fit -> print(fit, terminal));
        } else {
            PipelinePlan plan = new PipelinePlan(config.get(PipelineSettings.class).file(), call.commands().stages(),
                    overrides);
            print(PipelineFit.of(plan, settings.site(plan.out(), terminal::note)), terminal);
        }
        return 0;
    }

    private static void print(PipelineFit fit, Terminal terminal) {
        PipelineEstimate estimate = fit.estimate().requireComplete();
        estimate.notices().forEach(notice -> notice.sendTo(terminal::result));
        estimate.judgeRequests().forEach(notice -> notice.sendTo(terminal::result));
        estimate.stages().stream().findFirst().ifPresent(first -> {
            terminal.table(estimate.table());
            terminal.result("times from " + first.memory().hardware().speed().get().text());
        });
        fit.require();
        terminal.result("all stages fit");
    }
}
