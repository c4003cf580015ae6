package dev.hone.bench;

import module java.base;
import dev.hone.eval.VersionRatings;
import dev.hone.text.Message;
import dev.hone.text.annotation.AnnotationFolder;
import dev.hone.text.annotation.Item;
import dev.hone.text.annotation.Judgement;
import dev.hone.text.annotation.RecordedReply;
import tools.jackson.databind.json.JsonMapper;

/**
 * Times the summary of {@code hone ratings} for 100,000 and for a million records. Every reply has a rating, and every tenth
 * a correction. Each size runs in a new JVM with a heap of 512 MB, after a warm-up on 100,000 records.
 *
 * <p>Usage: {@code bench/run RatingsBench WORK}. The folders need 700 MB, and later runs reuse them.
 */
public final class RatingsBench {
    private static final int SMALL = 100_000;
    private static final int LARGE = 1_000_000;

    private RatingsBench() {}

    public static void main(String[] args) throws IOException, InterruptedException {
        Path work = Path.of(args[0]);
        if (args.length > 1) {
            summarise(work, SMALL);
            System.out.println(summarise(work, Integer.parseInt(args[1])));
            return;
        }
        double small = measure(work, SMALL);
        System.out.printf(Locale.ROOT, "ratio %.1f%n", measure(work, LARGE) / small);
    }

    private static double measure(Path work, int records) throws IOException, InterruptedException {
        write(new AnnotationFolder(work.resolve("feedback-" + records)), records);
        Process process = new ProcessBuilder(Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx512m",
                "-XX:+UseSerialGC", "-cp", System.getProperty("java.class.path"), RatingsBench.class.getName(),
                work.toString(), String.valueOf(records)).redirectError(ProcessBuilder.Redirect.INHERIT).start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (process.waitFor() != 0) {
            throw new IllegalStateException("the summary of " + records + " records failed");
        }
        double[] seconds = Stream.of(output.strip().split(" ")).mapToDouble(Double::parseDouble).toArray();
        System.out.printf(Locale.ROOT, "%,d records: %.2f s, and %.2f s of processor time%n", records, seconds[0],
                seconds[1]);
        return seconds[0];
    }

    /** Returns the elapsed seconds and the processor seconds. */
    private static String summarise(Path work, int records) {
        Duration used = processorTime();
        long start = System.nanoTime();
        VersionRatings.Model model = VersionRatings.read(List.of(work.resolve("feedback-" + records))).models()
                .getFirst();
        if (model.versions().stream().mapToLong(version -> version.good() + version.bad()).sum() != records) {
            throw new IllegalStateException("the summary has lost ratings: " + model);
        }
        return (System.nanoTime() - start) / 1e9 + " " + processorTime().minus(used).toNanos() / 1e9;
    }

    private static Duration processorTime() { return ProcessHandle.current().info().totalCpuDuration().orElseThrow(); }

    /** Writes the logs directly, because a recorder waits for the disk after each rating. */
    private static void write(AnnotationFolder folder, int count) throws IOException {
        if (folder.isRecorded()) { return; }
        folder.markRecorded();
        SplittableRandom random = new SplittableRandom(1);
        try (Writer records = Files.newBufferedWriter(folder.records());
                Writer feedback = Files.newBufferedWriter(folder.judgements())) {
            for (int i = 0; i < count; i++) {
                int caller = random.nextInt(count / 4);
                String id = new UUID(random.nextLong(), random.nextLong()).toString();
                Instant time = Instant.ofEpochSecond(1_800_000_000L + i);
                Item item = new Item(id, List.of(Message.user("Where is my order " + i + "?")),
                        List.of("Order " + i + " left our warehouse today, and should reach you within three days."),
                        "assistant", Set.of());
                RecordedReply.Source source = new RecordedReply.Source("v" + caller % 2,
                        "runs/" + caller % 2 + "/model", "",
                        caller % 2 == 1, Integer.toHexString(caller));
                line(records, new RecordedReply(item, source, time, false, false, false, false).json());
                double good = random.nextDouble() < 0.6 + 0.1 * (caller % 2) ? 1 : 0;
                line(feedback, judgement(id, "rating", time, "", List.of(good)));
                if (i % 10 == 0) {
                    line(feedback, judgement(id, "correction", time, "Order " + i + " is lost.", List.of()));
                }
            }
        }
    }

    private static Map<String, Object> judgement(String item, String annotator, Instant time, String text,
            List<Double> scores) {
        return new Judgement(annotator + item, item, annotator, time, Judgement.State.DONE, List.of(), false, text,
                scores, 0)
                .json(AnnotationFolder.RECORDED_TASK, "", List.of(0));
    }

    private static void line(Writer file, Map<String, Object> row) throws IOException {
        file.write(JsonMapper.shared().writeValueAsString(row) + "\n");
    }
}
