package dev.hone.cli.pipeline;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.pipeline.io.Results;
import dev.hone.cli.main.HoneProcess;
import dev.hone.cli.main.Main;
import dev.hone.config.io.Activity;
import dev.hone.pipeline.resume.PipelineState;
import dev.hone.train.checkpoint.CheckpointFolder;
import org.junit.jupiter.api.DynamicTest;
import dev.hone.tensor.WithReferenceKernels;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/**
 * Stops {@code hone rlhf} with signals. Before each new start, the folder moves, the base gets new dates, and harmless
 * settings change. {@code -Dhone.stops=52} draws each phase of each stage with each signal.
 */
@Tag("slow")
@ExtendWith(WithReferenceKernels.class)
class RlhfStopTest {
    private static final int STOPS = Integer.getInteger("hone.stops", 3);
    private static final String PLANNING = "planning";
    private static final List<String> STAGES = List.of(PLANNING, "sft", "reward", "gate", "grpo", "compare");
    private static final List<String> PHASES = List.of("reading the data", "loading the model",
            "measuring the initial model",
            "in step 3", "saving a checkpoint", "evaluating after step 4", "saving the model",
            "measuring the trained model");
    private static final List<String> HARMLESS = List.of("--threads 1", "--save_total_limit 1", "--save_steps 2",
            "--logging_steps 3", "--device cpu");
    /** Only a whole verdict has all phases. */
    private static final String CHECKED = "--verdict true";
    private static final String MICROBATCHES = " --microbatch_tokens 48";
    /** A twentieth of a step of AdamW at the lowest rate of the stages. */
    private static final float ROUNDING = 6e-6f;

    @TempDir
    Path folder;
    private final Random random = new Random(Long.getLong("hone.stops.seed", 1));

    private record Stop(String stage, String phase, String signal) {}

    /** Runs the command, and sends itself a signal in a phase of a stage. */
    public static final class Stopping {
        private static volatile String stage = PLANNING;

        public static void main(String[] args) throws IOException {
            Process kill = new ProcessBuilder("sh", "-c",
                    "read line && kill -s " + args[2] + " " + ProcessHandle.current().pid()).start();
            Activity.observe(phase -> {
                if (kill.isAlive() && stage.equals(args[0]) && phase.startsWith(args[1])) {
                    System.out.println("signal in the phase");
                    send(kill);
                }
            });
            PrintStream err = new PrintStream(System.err, true) {
                @Override
                public void print(String text) {
                    Pattern.compile("\\[\\d/5] (\\w+)").matcher(text).results()
                            .forEach(title -> stage = title.group(1));
                    super.print(text);
                }
            };
            System.exit(Main.run(List.of(args).subList(3, args.length), System.in, System.out, err));
        }

        private static void send(Process kill) {
            new PrintStream(kill.getOutputStream(), true).println();
            kill.onExit().join();
            LockSupport.parkNanos(Duration.ofMillis(300).toNanos()); // the JVM starts a thread for the signal
        }
    }

    /** Each run gets at most one stop in each stage, so that no drawn phase is already done. */
    @TestFactory
    Stream<DynamicTest> stoppedRunsEndLikeAnUnbrokenOne() throws IOException {
        TinyRlhf job = TinyRlhf.in(folder);
        job.finish(folder.resolve("unbroken"), CHECKED);
        List<Stop> stops = new ArrayList<>();
        for (String signal : List.of("TERM", "KILL")) {
            stops.addAll(List.of(new Stop(PLANNING, "reading the data", signal), new Stop("gate", "testing", signal)));
            TinyRlhf.TRAININGS.forEach(stage -> PHASES.forEach(phase -> stops.add(new Stop(stage, phase, signal))));
        }
        Collections.shuffle(stops, random);
        Collections.swap(stops, 0, stops.indexOf(new Stop("grpo", PHASES.getLast(), "TERM")));
        Map<String, Integer> counts = new HashMap<>();
        return stops.stream().limit(STOPS).sorted(Comparator.comparing(stop -> STAGES.indexOf(stop.stage())))
                .collect(Collectors.groupingBy(stop -> counts.merge(stop.stage(), 1, Integer::sum))).entrySet().stream()
                .map(run -> DynamicTest.dynamicTest(run.getValue().toString(),
                        () -> run(job, run.getValue(), run.getKey() % 2 == 0)));
    }

    private void run(TinyRlhf job, List<Stop> stops, boolean changesMicrobatches) throws Exception {
        Path out = newPlace();
        String flags = CHECKED;
        for (Stop stop : stops) {
            List<String> expected = expectedLines(out);
            List<String> words = new ArrayList<>(List.of(stop.stage(), stop.phase(), stop.signal()));
            words.addAll(job.words(out, flags));
            try (HoneProcess hone = HoneProcess.start(List.of(), Stopping.class, folder.resolve("log"), words)) {
                int code = hone.exitCode();
                assertThat(hone.log()).as("%s", stop).contains("signal in the phase");
                assertThat(code).as(hone.log()).isEqualTo(stop.signal().equals("TERM") ? 143 : 137);
                assertThat(hone.log()).contains(expected);
            }
            if (Files.exists(out)) { out = Files.move(out, newPlace()); }
            for (Path file : TinyRlhf.files(job.base())) {
                Files.setLastModifiedTime(file, FileTime.from(Instant.now()));
            }
            flags = HARMLESS.stream().filter(_ -> random.nextBoolean())
                    .collect(Collectors.joining(" ", CHECKED + " --resume ", ""))
                    + (changesMicrobatches ? MICROBATCHES : "");
        }
        List<String> expected = expectedLines(out);
        assertThat(job.finish(out, flags)).contains(expected);
        TinyRlhf.assertSameResult(out, folder.resolve("unbroken"), changesMicrobatches ? ROUNDING : 0);
    }

    private Path newPlace() throws IOException { return Files.createTempDirectory(folder, "place").resolve("run"); }

    /** No finished stage runs twice, and an interrupted one continues from its checkpoint. */
    private static List<String> expectedLines(Path out) {
        List<String> lines = new ArrayList<>(List.of(""));
        Results.read(out.resolve(PipelineState.FILE), PipelineState.class).map(PipelineState::stages).orElse(Map.of())
                .forEach((stage, entry) -> {
                    if (entry.state().equals("done")) {
                        lines.add(stage + ": already done");
                    } else if (!new CheckpointFolder(out.resolve(stage), _ -> {}).steps().isEmpty()) {
                        lines.add(stage + ": continues");
                    }
                });
        return lines;
    }
}
