package dev.hone.cli.command;

import module java.base;
import dev.hone.cli.command.DoctorReport.Part;
import dev.hone.model.backbone.SelfCheckErrors;
import dev.hone.tensor.ComputeDType;
import dev.hone.tensor.Device;
import dev.hone.tensor.Gpu;
import dev.hone.train.settings.ModelSettings;

/** The page of {@code hone doctor --report} with one training, in one process. */
public final class ShortReport {
    private ShortReport() {}

    /** The arguments are a model and a folder, which gets {@code report.md}. */
    public static void main(String[] arguments) throws IOException {
        Path model = Path.of(arguments[0]);
        Path folder = Path.of(arguments[1]);
        var machine = new DoctorReport.MachinePart(DoctorCommand.machine(new HashMap<>()), Gpu.count());
        var selfCheck = new DoctorReport.SelfCheckPart(Device.best().toString(), SelfCheckErrors.of(Device.best()));
        Map<ReportTrial, List<Double>> expected = new EnumMap<>(ReportTrial.class);
        Map<ReportTrial, Part<ReportTrial.Result>> found = new EnumMap<>(ReportTrial.class);
        for (ReportTrial trial : List.of(ReportTrial.LORA, ReportTrial.GENERATION)) {
            expected.put(trial,
                    trial.run(new ModelSettings(model, ComputeDType.FP32, "cpu", 0), folder.resolve("cpu")).values());
            found.put(trial,
                    part(trial.run(new ModelSettings(model, ComputeDType.AUTO, "auto", 0), folder.resolve("gpu"))));
        }
        Files.writeString(folder.resolve("report.md"), new ReportPage(new DoctorReport("your model", part(machine),
                part(selfCheck), found, part(new DoctorReport.Expected(expected)))).text());
        System.exit(0);
    }

    private static <T> Part<T> part(T result) { return new Part<>(Optional.of(result), ""); }
}
