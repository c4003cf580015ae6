package dev.hone.cli.command;

import module java.base;
import dev.hone.cli.Command;
import dev.hone.cli.ModelNames;
import dev.hone.cli.Terminal;
import dev.hone.config.Checks;
import dev.hone.config.Config;
import dev.hone.config.ConfigException;
import dev.hone.config.ConfigReader;
import dev.hone.config.Setting;
import dev.hone.config.SettingGroup;
import dev.hone.config.io.Notice;
import dev.hone.model.hub.Models;
import dev.hone.objective.registry.Objectives;
import dev.hone.train.choice.MainSettings;
import dev.hone.train.choice.RunEstimate;
import dev.hone.train.choice.TimeBudget;
import dev.hone.train.choice.TrainingChoice;
import dev.hone.train.memory.Hardware;
import dev.hone.train.plan.RunPlan;
import dev.hone.train.run.Launcher;
import dev.hone.train.settings.ForecastSettings.DeviceKind;
import dev.hone.train.settings.JobSettings;
import dev.hone.train.settings.Methods;
import dev.hone.train.settings.ModelSettings;

/** {@code hone plan} for a training command or its file: prints the plan of the run, and changes no file. */
public final class RunPlanCommand extends Command {
    private static final String TRAIN = "train";
    private static final String LAUNCH = "launch";
    private static final Pattern FLAG = Pattern.compile("--(device|devices|objective|max[_-]restarts)(?:=(.*))?");

    @SettingGroup("Plan")
    record Settings(
            @Setting(doc = "Type of the devices, such as h100. Default: the device of this machine.")
            Optional<DeviceKind> device,
            @Setting(value = "1", min = 1, doc = "Number of devices that share the work.")
            int devices,
            @Setting(doc = "Training method, if the command line does not begin with it. Default: train.")
            Optional<String> objective,
            @Setting(value = "0", min = 0, doc = "Setting of hone launch, which does not change the plan.")
            int maxRestarts) {}

    RunPlanCommand() { super("plan", List.of(Settings.class)); }

    /** The words of {@code hone plan}, divided into its own flags, a command and the arguments of this command. */
    private record Words(List<String> flags, Optional<String> command, List<String> arguments) {
        static Words of(List<String> words) {
            PlanFlags flags = PlanFlags.of(words, FLAG);
            List<String> rest = new ArrayList<>(flags.rest());
            if (rest.size() > 1 && rest.getFirst().equals(LAUNCH)) { rest.removeFirst(); }
            Optional<String> command = rest.stream().findFirst()
                    .filter(word -> word.equals(TRAIN) || Objectives.find(word).isPresent());
            return new Words(flags.own(), command, rest.subList(command.isPresent() ? 1 : 0, rest.size()));
        }

        /** A word without a flag is the data after a command, and otherwise the model. */
        List<String> bare() { return List.of("config", command.isPresent() ? "data" : "model"); }

        /** The keys of the arguments and of their file. */
        Collection<String> keys() { return Launcher.commonReader().given(arguments, bare()).keys(); }
    }

    /** Whether the words name a training command or its data. */
    static boolean applies(List<String> words) {
        Words divided = Words.of(words);
        if (divided.command().filter(name -> !new File(name).exists()).isPresent()) { return true; }
        try {
            return divided.keys().contains("data");
        } catch (ConfigException mistake) {
            return false; // the reader of the flags reports it
        }
    }

    @Override public List<String> arguments(List<String> words) { return Words.of(words).flags(); }

    @Override public int run(Call call, Terminal terminal) {
        Planned plan = plan(call.get(Settings.class), Words.of(call.words().subList(1, call.words().size())),
                terminal::note);
        plan.choice().ifPresent(each -> InferredCommand.announce(each.supervision(), "hone", plan.invocation(),
                terminal::result));
        plan.notices().forEach(notice -> notice.sendTo(notice.isWarning() ? terminal::note : terminal::result));
        PlanCommand.memory(plan.estimate().memory(), plan.hardware().devices(), terminal);
        terminal.result("times from " + plan.hardware().speed().get().text());
        return 0;
    }

    /** The plan of a command line on this machine. It begins with the method, if Hone chooses that. */
    public static List<Notice> notices(List<String> words) {
        Planned plan = plan(ConfigReader.record(Settings.class, Map.of()), Words.of(words), _ -> {});
        return Stream.concat(plan.choice().stream().map(
                each -> Notice.info("training on " + each.supervision().title() + ", by the method " + each.method())),
                plan.notices().stream()).toList();
    }

    private record Planned(Optional<TrainingChoice> choice, Invocation invocation, List<Notice> notices,
            RunEstimate estimate, Hardware hardware) {}

    private static Planned plan(Settings settings, Words words, Consumer<String> notes) {
        String method = words.command().or(settings::objective).orElse(TRAIN);
        new Checks().require(method.equals(TRAIN) || Objectives.find(method).isPresent(), "objective", method,
                "train or the name of a training command")
                .require(settings.objective().orElse(method).equals(method), "objective", settings.objective(),
                        "no value with the command " + method)
                .done();
        List<String> arguments = new ArrayList<>(words.arguments());
        if (!words.keys().contains("out")) { arguments.addAll(List.of("--out", "runs/new")); }
        TrainingChoice.Site site = new TrainingChoice.Site(
                config -> ModelNames.withData(config, Models.names(notes)),
                model -> settings.device().map(kind -> Hardware.of(kind, model, settings.devices()))
                        .orElseGet(() -> Hardware.local(model, settings.devices())));
        Optional<TrainingChoice> choice = method.equals(TRAIN)
                ? Optional.of(Launcher.choose(arguments, words.bare(), site))
                : Optional.empty();
        Objectives.Entry entry = choice.map(TrainingChoice::entry)
                .orElseGet(() -> Objectives.find(method).orElseThrow());
        Command command = choice.map(TrainCommand::new).orElseGet(() -> new TrainCommand(entry));
        Config config = site.files().apply(command.reader().parse(arguments, words.bare()));
        config.notes().forEach(notes);
        RunPlan plan = RunPlan.of(JobSettings.of(config, Methods.settings(entry)));
        plan.require();

        Hardware hardware = site.hardware().apply(config.get(ModelSettings.class));
        List<Notice> notices = new ArrayList<>(choice.map(TrainingChoice::notices).orElse(List.of()));
        RunEstimate estimate = choice.flatMap(TrainingChoice::estimate)
                .orElseGet(() -> TimeBudget.applied(RunEstimate.of(plan, hardware), plan.settings(), notices::add));
        MainSettings.loraRate(plan.settings()).ifPresent(notices::add);
        notices.addAll(estimate.notices());
        notices.addAll(estimate.judgeRequests());
        return new Planned(choice,
                new Invocation(command, arguments, choice.map(TrainingChoice::flags).orElse(List.of())), notices,
                estimate, hardware);
    }
}
