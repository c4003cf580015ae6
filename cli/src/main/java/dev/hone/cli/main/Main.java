package dev.hone.cli.main;

import module java.base;
import dev.hone.cli.Command;
import dev.hone.cli.Commands;
import dev.hone.cli.Failure;
import dev.hone.cli.Heartbeat;
import dev.hone.cli.RankProcess;
import dev.hone.cli.Terminal;
import dev.hone.cli.command.BenchmarkCommand;
import dev.hone.cli.command.ChatCommand;
import dev.hone.cli.command.CompareCommand;
import dev.hone.cli.command.CompletionCommand;
import dev.hone.cli.command.ConfigCommand;
import dev.hone.cli.command.DataCommand;
import dev.hone.cli.command.DoctorCommand;
import dev.hone.cli.command.EpisodesCommand;
import dev.hone.cli.command.EvaluateCommand;
import dev.hone.cli.command.ExportCommand;
import dev.hone.cli.command.GateCommand;
import dev.hone.cli.command.GenerateCommand;
import dev.hone.cli.command.InferredCommand;
import dev.hone.cli.command.LabelCommand;
import dev.hone.cli.command.MergeCommand;
import dev.hone.cli.command.NewCommand;
import dev.hone.cli.command.PlanCommand;
import dev.hone.cli.command.PushCommand;
import dev.hone.cli.command.RatingsCommand;
import dev.hone.cli.command.ScoreCommand;
import dev.hone.cli.command.ServeCommand;
import dev.hone.cli.command.TrainCommand;
import dev.hone.cli.launch.LaunchCommand;
import dev.hone.cli.page.AnnotateCommand;
import dev.hone.cli.page.AuditCommand;
import dev.hone.cli.page.BoardCommand;
import dev.hone.cli.pipeline.PipelineCommand;
import dev.hone.cli.pipeline.RlhfCommand;
import dev.hone.cli.quickstart.QuickstartCommand;
import dev.hone.cli.recipe.RecipeCommand;
import dev.hone.cli.sweep.SweepCommand;
import dev.hone.config.Config;
import dev.hone.config.io.JvmDefaults;
import dev.hone.model.hub.Models;
import dev.hone.objective.registry.Objectives;
import dev.hone.serve.board.RunStarter;
import dev.hone.tensor.EngineStart;
import dev.hone.train.checkpoint.HoneVersion;
import dev.hone.train.checkpoint.OutFolder;
import dev.hone.train.checkpoint.ReadFiles;
import dev.hone.train.report.ProgressLine;
import dev.hone.train.report.RunManifest;
import dev.hone.train.task.DataCheck;

/**
 * The {@code hone} program: finds the command, reads its settings, runs it and reports errors. Exit codes: 0 success, 1
 * an error in Hone, 2 a mistake of the user, 5 waiting for ratings, 130 after Ctrl-C.
 */
public final class Main {
    /** To add a command, add a class and an entry here. */
    public static final Commands COMMANDS = new Commands(Stream.of(
            Stream.of(new QuickstartCommand()),
            Objectives.commands().stream().map(TrainCommand::new),
            Stream.of(new InferredCommand(), new LaunchCommand(), new GateCommand(),
                    new EvaluateCommand(), new BenchmarkCommand(),
                    new CompareCommand(), new RatingsCommand(), new AuditCommand(),
                    new RlhfCommand(), new PipelineCommand(), new RecipeCommand(), new SweepCommand(),
                    new DataCommand(),
                    new GenerateCommand(), new EpisodesCommand(), new ChatCommand(), new ServeCommand(),
                    new BoardCommand(Main.class.getName()),
                    new AnnotateCommand(Main.class.getName()), new ScoreCommand(),
                    new LabelCommand(),
                    new MergeCommand(),
                    new ExportCommand(),
                    new PushCommand(),
                    new NewCommand(),
                    new PlanCommand(),
                    new DoctorCommand(), new ConfigCommand(), new CompletionCommand()))
            .<Command>flatMap(commands -> commands).toList());

    private static final String ALL = "--all";
    private static final String LOG_FORMAT = "java.util.logging.SimpleFormatter.format";

    /** Commands that may be silent: they wait for requests or other processes, or a shell reads their output. */
    private static final Set<String> QUIET = Set.of("serve", "board", "annotate", "launch", "completion", "help",
            "version");

    /** Commands that open a model in this process. They load libtorch while they read their settings. */
    private static final List<String> COMPUTING = Stream.concat(
            Stream.of("serve", "generate", "chat", "score", "evaluate", "export", "train"),
            Objectives.commands().stream().map(Objectives.Entry::name)).toList();

    private Main() {}

    public static void main(String[] args) {
        JvmDefaults.apply();
        // warnings of the libraries look like Hone's other messages
        if (System.getProperty(LOG_FORMAT) == null) { System.setProperty(LOG_FORMAT, "hone: %5$s%6$s%n"); }
        if (args.length > 1 && COMPUTING.contains(args[0])
                && Collections.disjoint(List.of(args), List.of("--help", "-h"))) {
            EngineStart.begin();
        }
        int code = runWatched(List.of(args), Terminal.standard());
        try {
            if (code == 1 || code == 2) { RunStarter.markFailure(System.getenv()); }
        } finally {
            System.exit(code);
        }
    }

    private static int runWatched(List<String> args, Terminal terminal) {
        if (args.isEmpty() || QUIET.contains(args.getFirst()) || !RankProcess.prints()) { return run(args, terminal); }
        try (Heartbeat heartbeat = Heartbeat.start(terminal, ProgressLine.updatesInPlace())) {
            return run(args, heartbeat.terminal());
        }
    }

    /** Runs a command line with the given streams, for example in tests. */
    public static int run(List<String> args, InputStream in, PrintStream out, PrintStream err) {
        return run(args, Terminal.of(in, out, err));
    }

    public static int run(List<String> args, Terminal terminal) {
        try {
            int code = dispatch(args, terminal);
            terminal.out().flush();
            return code;
        } catch (Terminal.ClosedException nobodyReads) {
            return 0;
        } catch (Throwable failure) { // report every failure, even an Error
            return new Failure(failure).report(terminal.err(), System.getenv());
        } finally {
            terminal.err().flush();
        }
    }

    /** @param words the name of a command or none, and perhaps {@code --all} */
    private static String help(Commands commands, List<String> words, Terminal terminal) {
        boolean all = words.contains(ALL);
        Optional<String> name = words.stream().filter(word -> !word.equals(ALL)).findFirst();
        if (name.isEmpty()) { return (all ? commands.help() : commands.shortHelp()) + PluginCommands.help(COMMANDS); }
        int width = terminal.width().getAsInt();
        return all ? commands.help(name.get(), width) : commands.shortHelp(name.get(), width);
    }

    private static int dispatch(List<String> args, Terminal terminal) {
        String first = args.isEmpty() ? "help" : args.getFirst();
        List<String> rest = args.stream().skip(1).toList();
        Commands commands = PluginCommands.addedTo(COMMANDS);
        switch (first) {
            case "help", "--help", "-h" -> terminal.out().print(help(commands, rest, terminal));
            case "version", "--version", "-V" -> terminal.result("hone " + RunManifest.version()
                    + HoneVersion.commit().map(commit -> " (" + commit + ")").orElse(""));
            default -> {
                Command named = commands.require(first);
                if (!rest.contains("--help") && !rest.contains("-h")) {
                    Command.Invocation invocation = named.resolve(rest, commands, terminal::note);
                    Command command = invocation.command();
                    Config config = command.reader().parse(command.arguments(invocation.arguments()),
                            command.bare(rest));
                    config.notes().forEach(terminal::note);
                    ReadFiles.requireApart(config.toMap());
                    command.stage().ifPresent(stage -> stage.require(config));
                    Config here = DataCheck.resolve(config, Models.names(terminal::note));
                    Command.Call call = new Command.Call(here, invocation.words(), commands);
                    try (OutFolder _ = command.claim(call, terminal::note)) {
                        int code = command.run(call, terminal);
                        config.later().forEach(terminal::note);
                        return code;
                    }
                }
                terminal.out().print(help(commands, args, terminal));
            }
        }
        return 0;
    }
}
