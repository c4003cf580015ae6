package dev.hone.cli;

import module java.base;
import dev.hone.config.Config;
import dev.hone.config.ConfigReader;
import dev.hone.pipeline.stage.Stage;
import dev.hone.tensor.collective.Rank;
import dev.hone.train.checkpoint.OutFolder;
import dev.hone.train.settings.Methods;

/**
 * A command of {@code hone}. Its settings are records, from which flags, configuration keys, help and schema are
 * generated. {@code manuals.yaml} has its help text.
 */
public abstract class Command {
    private final String name;
    private final Supplier<List<Class<? extends Record>>> settings;
    private final Optional<Stage> stage;

    /** @param settings records that {@link #run} reads from the configuration */
    protected Command(String name, List<Class<? extends Record>> settings) {
        this.name = name;
        this.settings = () -> settings;
        this.stage = Optional.empty();
    }

    /** The settings are listed on demand: each start creates all commands, but needs the settings of one. */
    protected Command(Stage stage) {
        this.name = stage.name();
        this.settings = stage::settings;
        this.stage = Optional.of(stage);
    }

    /** The work of this command in a pipeline; empty if it cannot be a stage. */
    public Optional<Stage> stage() { return stage; }

    /** A call of a command with its arguments, including the command's name. */
    public record Call(Config config, List<String> words, Commands commands) {
        public <R extends Record> R get(Class<R> type) { return config.get(type); }
    }

    public final String name() { return name; }

    public final List<Class<? extends Record>> settings() { return List.copyOf(settings.get()); }

    /** A reader for the settings, with the command's defaults. */
    public ConfigReader reader() { return Methods.reader(settings()); }

    /** The keys whose values the command chooses if the user leaves them open. */
    protected List<String> choosableKeys() { return List.of(); }

    public Manual manual() { return Manual.of(name, name, Optional.empty()); }

    /**
     * The keys that words without a flag fill, in this order: {@code hone data rows.jsonl --model m}; {@code config} is
     * a YAML file of settings. {@code words} are all arguments after the command's name.
     */
    public List<String> bare(List<String> words) {
        return List.of("config", reader().knows("data") ? "data" : "model");
    }

    /** The arguments of this command; others belong to a nested command. */
    public List<String> arguments(List<String> words) { return words; }

    /**
     * The command that runs: this one, or the command that it selects.
     *
     * @param caller the words before this command's name, such as {@code hone sweep}
     * @param notes receives messages for the user
     */
    public Command meant(List<String> words, Commands commands, String caller, Consumer<String> notes) {
        return this;
    }

    /**
     * A command with its arguments, without its name.
     *
     * @param chosen the flags for the settings that the command adds itself
     */
    public record Invocation(Command command, List<String> arguments, List<String> chosen) {
        /** The equivalent command line: the command's name, its arguments and the chosen flags. */
        public List<String> words() {
            return Stream.of(List.of(command.name()), arguments, chosen).flatMap(List::stream).toList();
        }
    }

    /** As {@link #meant}, with the settings that this command chooses for the ranks that this process belongs to. */
    public final Invocation resolve(List<String> words, Commands commands, Consumer<String> notes) {
        return resolve(words, commands, () -> RankProcess.here().rank().map(Rank::size).orElse(1), notes);
    }

    /** @param ranks the number of ranks that will run the command */
    public Invocation resolve(List<String> words, Commands commands, IntSupplier ranks, Consumer<String> notes) {
        return new Invocation(meant(words, commands, "hone", notes), words, List.of());
    }

    /** Claims the files that {@link #run} writes. Work that Java programs also start claims its folder itself. */
    public OutFolder claim(Call call, Consumer<String> notes) { return OutFolder.none(); }

    /** @return the exit code; mistakes of the user are exceptions */
    public abstract int run(Call call, Terminal terminal);
}
