package dev.hone.cli.recipe;

import module java.base;

import dev.hone.cli.Command;
import dev.hone.cli.Terminal;
import dev.hone.cli.pipeline.PipelineCommand;
import dev.hone.cli.pipeline.PipelineOutput;
import dev.hone.cli.pipeline.StageFlags;
import dev.hone.config.Checks;
import dev.hone.config.Nearest;
import dev.hone.config.Setting;
import dev.hone.config.SettingGroup;
import dev.hone.config.io.AtomicFiles;
import dev.hone.pipeline.plan.PipelinePlan;
import dev.hone.pipeline.plan.PipelineSettings;
import dev.hone.tensor.Device;
import dev.hone.tensor.Engine;
import dev.hone.tensor.Machine;
import dev.hone.train.settings.ForecastSettings.DeviceKind;

/** {@code hone recipe}: lists the pipeline files that ship with Hone, or writes one and runs it. */
public final class RecipeCommand extends Command {
    @SettingGroup("Recipe")
    record Settings(
            @Setting(doc = "Name of the recipe. Default: list all recipes.")
            Optional<String> name,
            @Setting(value = "laptop", doc = "laptop = a small model for a CPU; paper = the model, data and settings"
                    + " of the original.")
            RecipeFile.Size size,
            @Setting(doc = "Pipeline file to write. Default: NAME.yaml or NAME-paper.yaml in the current folder.")
            Optional<Path> file,
            @Setting(value = "false", doc = "Write the file and stop, so that you can edit it.")
            boolean writeOnly,
            @Setting(doc = "Write the file, estimate the memory of each stage on this type of device, and stop: cpu,"
                    + " a100-40, a100-80, h100, h200, l40s or rtx4090.")
            Optional<DeviceKind> plan,
            @Setting(doc = "Folder with the published files that the recipe reads. Default: fetch them.")
            Optional<Path> sources) {
        Settings {
            List<String> names = RecipeFile.LISTED.stream().map(RecipeFile::name).toList();
            name.ifPresent(given -> new Checks().require(names.contains(given), "name", given,
                    "one of " + String.join(", ", names),
                    Nearest.of(given, names).map(near -> "Did you mean " + near + "?").orElse("")).done());
        }
    }

    public RecipeCommand() { super("recipe", List.of(Settings.class)); }

    @Override public List<String> bare(List<String> words) { return List.of("name"); }

    @Override
    public List<String> arguments(List<String> words) { return StageFlags.select(words, reader(), true); }

    @Override public int run(Call call, Terminal terminal) {
        Settings settings = call.get(Settings.class);
        List<String> flags = StageFlags.select(call.words(), reader(), false);
        boolean rlhf = Stream.of(RecipeFile.RLHF, RecipeFile.GUIDELINES)
                .anyMatch(each -> settings.name().equals(Optional.of(each.name())));
        new Checks().require(settings.name().isPresent() || call.words().size() == 1, "name", "nothing",
                "a recipe before the flags", "hone recipe lists them.")
                .require(rlhf || !settings.writeOnly() || flags.isEmpty(), "write_only", String.join(" ", flags),
                        "no flags for the stages", "Flags do not change the file: edit it afterwards.")
                .done();
        if (settings.name().isEmpty()) { return list(terminal); }
        RecipeFile recipe = RecipeFile.LISTED.stream().filter(each -> settings.name().get().equals(each.name()))
                .findFirst().orElseThrow();
        new Checks().require(recipe.has(settings.size()), "size", "paper", "laptop",
                "The recipe " + recipe.name() + " has only this size.")
                .require(recipe.hasSources() || settings.sources().isEmpty(), "sources", settings.sources(), "no value",
                        "The recipe " + recipe.name() + " reads no published files.")
                .done();
        if (rlhf) { return new RlhfRecipe(recipe, settings, call, terminal).run(flags); }
        Path file = settings.file().orElse(Path.of(recipe.fileName(settings.size())));
        write(file, recipe.text(settings.size()).getBytes(StandardCharsets.UTF_8));
        terminal.note("the recipe is in " + file + "; after editing it, run it with hone pipeline " + file);
        if (settings.size() == RecipeFile.Size.LAPTOP) {
            recipe.writeData(Path.of(""), settings.sources(), terminal::note);
        }
        if (settings.writeOnly()) { return 0; }

        PipelineCommand command = new PipelineCommand();
        List<String> words = Stream.concat(Stream.of("--file=" + file), flags.stream()).toList();
        PipelineSettings stages = command.reader().parse(command.arguments(words)).get(PipelineSettings.class);
        PipelinePlan plan = new PipelinePlan(file, call.commands().stages(), StageFlags.parse(words, command.reader()));
        if (settings.plan().isPresent()) { return plan(plan, settings.plan().get(), terminal); }
        plan.requireColumns(stages);
        requireRoom(plan, settings.size(), terminal);
        return PipelineOutput.run(stages, plan, call.words(), terminal);
    }

    private static int list(Terminal terminal) {
        String format = "%-14s%-14s%-8s%-13s%s";
        for (boolean real : List.of(true, false)) {
            terminal.result(real ? "On people's data:" : "Demonstrations of methods, on easy tasks:");
            terminal.result(format.formatted("recipe", "laptop time", "memory", real ? "" : "paper", "stages"));
            RecipeFile.LISTED.stream().filter(recipe -> recipe.hasSources() == real)
                    .forEach(recipe -> terminal.result(format.formatted(recipe.name(),
                            recipe.time().orElse("not measured"), recipe.memory(), recipe.gpus(), recipe.summary())));
            terminal.result("");
        }
        terminal.result("Without a time, the memory is an estimate. docs/results.md shows what they learn."
                + "\nStart one with hone recipe NAME, or hone recipe NAME --size paper.");
        return 0;
    }

    /** A file with the same content is from an earlier start, which this one continues. */
    private static void write(Path file, byte[] recipe) {
        boolean free = !Files.exists(file, LinkOption.NOFOLLOW_LINKS);
        new Checks().require(free || Files.isRegularFile(file) && Arrays.equals(AtomicFiles.read(file), recipe), "file",
                file + " with other content", "a new file",
                "It was not changed. Run it with hone pipeline " + file + ", or give another name with --file.").done();
        if (free) { AtomicFiles.replace(file, recipe); }
    }

    private static int plan(PipelinePlan plan, DeviceKind device, Terminal terminal) {
        double room = device == DeviceKind.CPU ? Machine.memory(Device.CPU) : device.memory();
        List<StageMemory> stages = StageMemory.of(plan, device, terminal::note);
        for (StageMemory stage : stages) {
            terminal.result(String.format(Locale.ROOT, "%-16s%9s on %s, %s %.0f GB", stage.stage(), stage.gigabytes(),
                    stage.devices() == 1 ? "1 device" : "each of " + stage.devices() + " devices",
                    stage.bytes() <= room ? "fits" : "does not fit", room / 1e9));
        }
        return stages.stream().allMatch(stage -> stage.bytes() <= room) ? 0 : 2;
    }

    /** Refuses a recipe that is too large for this machine, before weights and data are downloaded. */
    private static void requireRoom(PipelinePlan plan, RecipeFile.Size size, Terminal terminal) {
        String name = size.name().toLowerCase(Locale.ROOT);
        String smaller = size == RecipeFile.Size.PAPER
                ? "Use --size laptop, or edit the file."
                : "Use a smaller --model or --max_length.";
        int devices = plan.stages().stream().mapToInt(plan::devices).max().orElse(1);
        new Checks()
                .require(devices == 1 || devices <= Engine.cudaDevices(), "size", name + " for " + devices + " GPUs",
                        "a recipe for this machine, which has " + Engine.cudaDevices(),
                        "Give their number with --devices. " + smaller)
                .done();
        Device device = Device.best();
        double room = Machine.memory(device);
        // All types of GPUs need the same memory.
        Optional<StageMemory> largest = StageMemory.of(plan, device.isCpu() ? DeviceKind.CPU : DeviceKind.H100,
                terminal::note).stream().max(Comparator.comparingDouble(StageMemory::bytes));
        largest.ifPresent(stage -> new Checks().require(stage.bytes() <= room, "size",
                name + ", whose stage " + stage.stage() + " needs " + stage.gigabytes(),
                String.format(Locale.ROOT, "at most %.1f GB, the memory of this device", room / 1e9), smaller).done());
    }
}
