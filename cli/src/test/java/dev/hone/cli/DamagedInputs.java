package dev.hone.cli;

import module java.base;
import dev.hone.cli.main.Cli;
import dev.hone.text.template.ChatTemplate;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;

/**
 * Hands damaged files to commands, one after the other, and writes down each before it is read: whoever started this
 * program sees by the last line on what it died or hangs. A line is {@code number TAB format TAB what came of it}.
 */
final class DamagedInputs {
    static final String LOG = "log.tsv";
    static final String BEGUN = "begun";
    static final String DEFECT = "DEFECT";
    static final String REFUSED = "refused: ";
    private static final Pattern NO_NUMBER = Pattern.compile("\\b(NaN|Infinity)\\b");
    private static final Pattern OURS = Pattern
            .compile("internal error|out of memory|SELECT |Exception\\b|\n +at ");

    private final Path seeds;
    private final Path work;
    private final Path log;
    private final Map<String, String> before = new HashMap<>();

    private DamagedInputs(Path folder) {
        this.seeds = folder.resolve("seeds");
        this.work = folder.resolve("case");
        this.log = folder.resolve(LOG);
    }

    /** @param args folder, seed, first case, the one after the last; cases below 0 are those kept from earlier */
    public static void main(String[] args) throws IOException {
        DamagedInputs inputs = new DamagedInputs(Path.of(args[0]));
        inputs.restore("");
        for (long number = Long.parseLong(args[2]); number < Long.parseLong(args[3]); number++) {
            inputs.one(Long.parseLong(args[1]), number);
        }
        System.exit(0);
    }

    /** Whole files of every kind. */
    static void prepare(Path folder) throws IOException, SQLException {
        Path seeds = Files.createDirectories(folder.resolve("seeds"));
        copy(Cli.MODEL, seeds.resolve("model"));
        Files.writeString(seeds.resolve("model/chat_template.jinja"), ChatTemplate.named("chatml").source());
        String row = "{\"prompt\": \"What is 2 plus 2?\", \"completion\": \"It is 4.\"}";
        Files.writeString(seeds.resolve("rows.jsonl"), (row + "\n").repeat(4));
        Files.writeString(seeds.resolve("rows.json"), "[" + row + ",\n" + row + "]\n");
        Files.writeString(seeds.resolve("rows.csv"), "prompt,completion\n\"What, then?\",\"It is\n4.\"\nWhy?,So.\n");
        try (Connection connection = DriverManager.getConnection("jdbc:duckdb:");
                Statement statement = connection.createStatement()) {
            statement.execute("COPY (SELECT 'Why ' || i AS prompt, 'So.' AS completion FROM range(4) r(i)) TO '"
                    + seeds.resolve("rows.parquet") + "' (FORMAT parquet)");
        }
        Path work = folder.resolve("case");
        Files.writeString(seeds.resolve("score.yaml"), "model: " + work.resolve("model") + "\ndata: ["
                + work.resolve("rows.jsonl") + "]\ndtype: fp32\nthreads: 1\n"
                + "max_length: 64\nskip_bad_rows: false\nchat_template: \"chatml\"\n");
        Files.writeString(seeds.resolve("flags"),
                "score\n--model\nmodel\n--data\nrows.jsonl\n--threads\n1\n--max_length=64"
                        + "\n--microbatch_tokens\n512\n--skip_bad_rows\n--dtype\nfp32\n");
        train(seeds, folder.resolve("adapter-run"), "--train_mode", "lora", "--lora_r", "2");
        copy(folder.resolve("adapter-run/model"), seeds.resolve("adapter"));
        train(seeds, seeds.resolve("run"));
    }

    private static void train(Path seeds, Path out, String... more) {
        List<String> words = new ArrayList<>(List.of("sft", "--model", seeds.resolve("model").toString(), "--data",
                seeds.resolve("rows.jsonl").toString(), "--out", out.toString(), "--max_steps", "1",
                "--samples", "0", "--tensorboard", "false", "--dtype", "fp32", "--save_steps", "1"));
        words.addAll(List.of(more));
        Cli run = Cli.run(words.toArray(String[]::new));
        if (run.code() != 0) { throw new IllegalStateException(run.err()); }
    }

    private void one(long seed, long number) throws IOException {
        boolean kept = number < 0;
        KeptInput known = KeptInput.ALL.get(kept ? (int) -number - 1 : 0);
        InputFormat format = kept
                ? InputFormat.of(known.format())
                : InputFormat.ALL.get((int) (number % InputFormat.ALL.size()));
        String part = format.file().replaceFirst("/.*", "");
        if (!before.containsKey(format.name())) {
            Cli whole = run(format);
            if (whole.code() != 0) {
                throw new IllegalStateException(format.name() + " is refused before it is damaged: " + whole.err());
            }
            before.put(format.name(), whole.out());
            restore(part);
        }
        note(number, format, BEGUN);
        Random random = new Random(seed * 1_000_003 + number);
        Path file = file(work.resolve(format.file()), random);
        byte[] whole = Files.readAllBytes(file);
        byte[] damaged = kept ? known.in(whole) : new Damage(random.nextLong()).of(whole);
        Files.delete(file); // whoever has it mapped keeps what was there
        Files.write(file, damaged);
        String found = judged(format, run(format), new String(damaged, StandardCharsets.UTF_8));
        if (found.startsWith(DEFECT)) {
            Files.copy(file, log.resolveSibling("defect" + number + "-" + file.getFileName()),
                    StandardCopyOption.REPLACE_EXISTING);
        }
        restore(part);
        note(number, format, found);
    }

    private String judged(InputFormat format, Cli result, String damaged) {
        String said = result.err().replace('\t', ' ');
        if (result.code() == 1 || OURS.matcher(said).find()) {
            return DEFECT + " code " + result.code() + ": " + said.replace('\n', '|');
        }
        if (result.code() != 0) {
            return said.isBlank()
                    ? DEFECT + " refused without a word"
                    : REFUSED + said.lines().findFirst().orElseThrow();
        }
        if (NO_NUMBER.matcher(result.out()).find()) { return DEFECT + " scores that are no numbers"; }
        if (format.name().equals("checkpoint") && !said.contains("is ignored")
                && !said.contains("that the run does not need")) {
            return DEFECT + " a changed checkpoint is gone on with: " + said.replace('\n', '|');
        }
        long rows = damaged.lines().filter(line -> !line.isBlank()).count();
        if (format.file().equals("rows.jsonl") && result.lines().size() != rows) {
            return DEFECT + " " + rows + " lines gave " + result.lines().size() + " results";
        }
        return "accepted: " + (result.out().equals(before.get(format.name()))
                ? "what was changed is not read, or means the same"
                : format.accepted());
    }

    private Cli run(InputFormat format) throws IOException {
        List<String> words = new ArrayList<>();
        for (String word : format.command()) {
            if (word.startsWith("@@")) {
                words.addAll(Files.readString(work.resolve(word.substring(2)), StandardCharsets.ISO_8859_1).lines()
                        .map(this::placed).toList());
            } else {
                words.add(word.startsWith("@") ? work.resolve(word.substring(1)).toString() : word);
            }
        }
        return Cli.run(words.toArray(String[]::new));
    }

    private String placed(String word) {
        return List.of("model", "rows.jsonl").contains(word) ? work.resolve(word).toString() : word;
    }

    private void note(long number, InputFormat format, String what) throws IOException {
        Files.writeString(log, number + "\t" + format.name() + "\t" + what + "\n", StandardOpenOption.CREATE,
                StandardOpenOption.APPEND);
    }

    /** Puts back one of the files and folders, or all. */
    private void restore(String part) throws IOException {
        if (Files.exists(work.resolve(part))) { delete(work.resolve(part)); }
        copy(seeds.resolve(part), work.resolve(part));
    }

    /** The file itself, or one of a folder by chance. */
    private static Path file(Path place, Random random) throws IOException {
        if (!Files.isDirectory(place)) { return place; }
        try (Stream<Path> files = Files.walk(place)) {
            List<Path> all = files.filter(Files::isRegularFile).sorted().toList();
            return all.get(random.nextInt(all.size()));
        }
    }

    private static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : files.toList()) {
                Path target = to.resolve(from.relativize(file));
                if (Files.isDirectory(file)) {
                    Files.createDirectories(target);
                } else {
                    Files.write(target, Files.readAllBytes(file)); // writable, whatever the original is
                }
            }
        }
    }

    private static void delete(Path folder) throws IOException {
        try (Stream<Path> files = Files.walk(folder)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) { Files.delete(file); }
        }
    }
}
