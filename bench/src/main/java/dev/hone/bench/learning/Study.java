package dev.hone.bench.learning;

import module java.base;
import dev.hone.objective.registry.Objectives;
import dev.hone.train.report.Curve;
import dev.hone.train.report.RunHistory;
import dev.hone.train.settings.Methods;
import dev.hone.train.settings.RolloutSettings;
import tools.jackson.databind.JsonNode;

/**
 * A method on a task, trained with several seeds.
 *
 * @param method the command
 * @param steps of the optimizer
 * @param settings of the command in addition to the task's, as on the command line
 */
record Study(String method, int steps, Map<String, String> settings) {
    private static final int LOOKS = 6;
    private static final String HELD_OUT = "held-out.jsonl";

    /** The result of one seed: the training metrics, and the held-out metrics by step. */
    record Run(RunHistory metrics, TreeMap<Integer, Map<String, Double>> heldOut) {
        Curve heldOut(String name) {
            return new Curve(heldOut.keySet().stream().mapToDouble(step -> step).toArray(),
                    heldOut.values().stream().mapToDouble(row -> row.getOrDefault(name, Double.NaN)).toArray());
        }

        double last(String name) { return heldOut.lastEntry().getValue().getOrDefault(name, Double.NaN); }
    }

    /** Returns the command line, without the settings of the task. */
    String command() {
        return "hone " + method
                + settings.entrySet().stream().map(each -> " --" + each.getKey() + " " + quoted(each.getValue()))
                        .collect(Collectors.joining())
                + " --max_steps " + steps;
    }

    private static String quoted(String value) { return value.matches("[\\w.-]+") ? value : '"' + value + '"'; }

    /**
     * Whether the method is online: the policy generates its own training data. The intermediate checkpoints of offline
     * methods are not evaluated, since they lack the Q and V heads.
     */
    boolean writes() {
        return Methods.settings(Objectives.find(method).orElseThrow()).contains(RolloutSettings.class);
    }

    /** The limit of the cost, if the method has one. */
    OptionalDouble threshold() {
        return settings.containsKey("threshold")
                ? OptionalDouble.of(Double.parseDouble(settings.get("threshold")))
                : OptionalDouble.empty();
    }

    static boolean done(Path folder) { return Files.exists(folder.resolve(HELD_OUT)); }

    /** Trains with one seed. Evaluates the held-out prompts before the training and after each sixth of the steps. */
    void run(Task task, HeldOut heldOut, Path folder, long seed) throws IOException {
        Map<String, Object> all = new LinkedHashMap<>(writes() ? task.prompted() : task.answered());
        all.putAll(settings);
        all.put("max_steps", steps);
        all.put("save_steps", Math.max(1, steps / LOOKS));
        all.put("save_total_limit", 2 * LOOKS);
        all.put("seed", seed);
        Training.of(method, folder, all);
        TreeMap<Integer, Path> models = new TreeMap<>();
        for (Path checkpoint : writes() ? children(folder, "checkpoint-") : List.<Path>of()) {
            models.put(Integer.parseInt(checkpoint.getFileName().toString().split("-")[1]), checkpoint);
        }
        models.put(steps, folder.resolve("model"));
        models.put(0, task.base());
        List<Map<String, Object>> rows = new ArrayList<>();
        for (Map.Entry<Integer, Path> each : models.entrySet()) {
            Map<String, Object> row = new LinkedHashMap<>(Map.of("step", each.getKey()));
            row.putAll(heldOut.measure(each.getValue(), folder.resolve("answers-" + each.getKey() + ".txt")));
            rows.add(row);
        }
        JsonLines.write(folder.resolve(HELD_OUT), rows);
        for (Path gone : Stream.concat(children(folder, "checkpoint-").stream(), Stream.of(folder.resolve("model")))
                .toList()) {
            remove(gone);
        }
    }

    static Run read(Path folder) throws IOException {
        TreeMap<Integer, Map<String, Double>> rows = new TreeMap<>();
        for (String line : Files.readAllLines(folder.resolve(HELD_OUT))) {
            JsonNode row = JsonLines.JSON.readTree(line);
            Map<String, Double> numbers = new LinkedHashMap<>();
            row.properties().forEach(each -> numbers.put(each.getKey(), each.getValue().asDouble()));
            rows.put(row.get("step").asInt(), numbers);
        }
        return new Run(RunHistory.read(folder.resolve("metrics.jsonl")), rows);
    }

    private static List<Path> children(Path folder, String prefix) throws IOException {
        try (Stream<Path> all = Files.list(folder)) {
            return all.filter(path -> path.getFileName().toString().startsWith(prefix)).sorted().toList();
        }
    }

    private static void remove(Path folder) throws IOException {
        try (Stream<Path> all = Files.walk(folder)) {
            for (Path path : all.sorted(Comparator.reverseOrder()).toList()) { Files.delete(path); }
        }
    }
}
