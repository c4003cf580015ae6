package dev.hone.cli.command;

import module java.base;
import dev.hone.cli.Command;
import dev.hone.cli.Commands;
import dev.hone.cli.Terminal;
import dev.hone.config.Checks;
import dev.hone.model.hub.ParameterCount;
import dev.hone.objective.registry.Objectives;
import dev.hone.tensor.Machine;
import dev.hone.train.checkpoint.OutFolder;
import dev.hone.train.memory.Forecast;
import dev.hone.train.memory.ForecastScaling;
import dev.hone.train.memory.ForecastSpeed;
import dev.hone.train.memory.SamplerDivision;
import dev.hone.train.settings.ForecastSettings;
import dev.hone.train.settings.ModelRole;

/** {@code hone plan}: estimates memory and time of a run from flags. {@link RunPlanCommand} plans a run with its data. */
public final class PlanCommand extends Command {
    private static final Pattern RANGE = Pattern.compile("(\\d+)(?:…|\\.\\.+|-)(\\d+)");

    public PlanCommand() { super("plan", List.of(ForecastSettings.class)); }

    @Override public Command meant(List<String> words, Commands commands, String caller, Consumer<String> notes) {
        if (PipelinePlanCommand.applies(words)) { return new PipelinePlanCommand(); }
        return RunPlanCommand.applies(words) ? new RunPlanCommand() : this;
    }

    /** {@code --devices 8…1024} is {@code --devices 8 --max_devices 1024}. */
    @Override public List<String> arguments(List<String> words) {
        List<String> kept = new ArrayList<>();
        for (String word : words) {
            Matcher range = RANGE.matcher(word.replaceFirst("^--devices=", ""));
            boolean flag = word.startsWith("--devices=");
            if (range.matches() && (flag || !kept.isEmpty() && kept.getLast().equals("--devices"))) {
                kept.addAll(List.of(flag ? "--devices=" + range.group(1) : range.group(1), "--max_devices",
                        range.group(2)));
            } else {
                kept.add(word);
            }
        }
        return kept;
    }

    @Override public int run(Call call, Terminal terminal) {
        ForecastSettings settings = call.get(ForecastSettings.class);
        List<String> known = Objectives.commands().stream()
                .map(Objectives.Entry::name).toList();
        new Checks().require(known.contains(settings.objective()), "objective", settings.objective(),
                "one of " + String.join(", ", known)).done();
        ForecastSpeed speed = ForecastSpeed.of(settings);
        Forecast forecast = Forecast.of(settings, speed);
        ParameterCount policy = forecast.base();
        settings.note().ifPresent(terminal::note);
        terminal.result(String.format(Locale.ROOT, "%,d parameters, %,d of them in the weight matrices of %d layers",
                policy.parameters(), policy.projected(), policy.load().layers()));
        if (settings.maxDevices().isPresent()) {
            scaling(ForecastScaling.of(settings, speed, room(settings),
                    forecast::on), terminal);
            return 0;
        }
        Forecast.Moment peak = forecast.peak();
        memory(peak, settings.devices(), terminal);
        terminal.result(fit(settings, peak.total()));
        forecast.seconds().forEach((phase, seconds) -> terminal.result(
                String.format(Locale.ROOT, "%9.2f s   %s of a step of %d rows", seconds, phase, settings.rows())));
        ForecastScaling.apart(settings, room(settings), forecast::on)
                .ifPresent(size -> terminal.result(String.format(Locale.ROOT,
                        "%9.2f s   instead of %.2f with --model_placement %s --sharding %s", size.step(),
                        forecast.seconds().values().stream().mapToDouble(Double::doubleValue).sum(),
                        String.join(",", ModelRole.text(size.placed())),
                        size.sharding().name().toLowerCase(Locale.ROOT))));
        SamplerDivision division = new SamplerDivision(settings, speed, policy, room(settings),
                forecast::on);
        if (division.applies()) { samplers(division, terminal); }
        terminal.result("times from " + speed.text());
        return 0;
    }

    /** Lists the parts of a device's memory. */
    static void memory(Forecast.Moment peak, int devices, Terminal terminal) {
        peak.parts().forEach(part -> terminal.result(line(part.bytes(), part.name())));
        terminal.result(line(peak.total(), "in all" + (devices > 1 ? ", on each device" : "") + ", " + peak.name()));
    }

    private static void samplers(SamplerDivision division, Terminal terminal) {
        List<Map<String, String>> table = division.table();
        int devices = division.settings().devices();
        if (table.isEmpty()) {
            terminal.result("with --samplers, trainer and samplers do not fit " + devices + " devices");
            return;
        }
        terminal.result("with --samplers, divide the " + devices + " devices like this:");
        terminal.table(table);
        terminal.result(SamplerDivision.assumptions());
    }

    private static void scaling(ForecastScaling scaling, Terminal terminal) {
        terminal.table(scaling.table(room(scaling.settings())));
        terminal.result("");
        scaling.assumptions().forEach((label, value) -> terminal.result(label + ": " + value));
        scaling.settings().report().ifPresent(file -> {
            try (OutFolder _ = OutFolder.claimFiles(List.of(file))) {
                scaling.page(room(scaling.settings())).write(file);
            }
            terminal.result("charts: " + file);
        });
    }

    /** Bytes of a device. */
    private static double room(ForecastSettings settings) {
        return settings.device() == ForecastSettings.DeviceKind.CPU
                ? Machine.here().memoryBytes()
                : settings.device().memory();
    }

    private static String fit(ForecastSettings settings, double needed) {
        boolean here = settings.device() == ForecastSettings.DeviceKind.CPU;
        double room = room(settings);
        String place = String.format(Locale.ROOT, here ? "this machine, which has %.1f GB" : "%.0f GB", room / 1e9);
        String run = "hone " + settings.objective();
        if (needed > room) {
            return run + " does not fit " + place
                    + ": try train_mode lora or qlora, gradient_checkpointing, fewer tokens"
                    + " (max_length), or optim adamw_8bit";
        }
        double free = here ? Machine.memoryAvailable() : room;
        return run + " fits " + place + (needed <= free
                ? ""
                : String.format(Locale.ROOT, ", but only %.1f GB are free now: close other programs", free / 1e9));
    }

    private static String line(double bytes, String label) {
        return String.format(Locale.ROOT, "%9.2f GB  %s", bytes / 1e9, label);
    }
}
