package dev.hone.stored;

import module java.base;
import dev.hone.config.UrlKeys;
import dev.hone.config.YamlFile;
import dev.hone.config.YamlFile.Section;
import dev.hone.config.io.AtomicFiles;
import dev.hone.config.io.TryParse;
import dev.hone.model.StoredManifest;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Opens the record of a {@code hone rlhf}. Earlier versions kept its flags in the first line of {@code pipeline.yaml},
 * its chosen settings in {@code chosen.json} and its digests in {@code inputs.json}. The conversion happens in memory.
 * It is complete when the caller has stored the record, which is a single step.
 */
public final class StoredJob {
    public static final String FILE = "rlhf.json";
    public static final int FORMAT = 1;
    private static final String PIPELINE = "pipeline.yaml";
    private static final String CHOSEN = "chosen.json";
    private static final String INPUTS = "inputs.json";
    private static final String HEADING = "# hone rlhf ";
    private static final String REMEDY = "Or delete it, and repeat hone rlhf with --overwrite true: unchanged stages and"
            + " all ratings stay.";
    private static final Pattern WORD = Pattern.compile("(?:'[^']*+'|\\\\'|[^\\s'\\\\]++)++");
    /** The flags of the command itself. All others are for its stages. */
    private static final Set<String> SETTINGS = Set.of("""
            model preferences out demonstrations prompts rater ratings rounds rater_as_reward imitate_rated previous
            reward_model reward skip reward_base reward_from_sft method chat_template max_completion_length eval_split
            columns rating_scale group_by prompt_field completion_field skip_bad_rows""".split("\\s"));
    private static final String ENCODER = "cross-encoder/ms-marco-MiniLM-L6-v2";

    private StoredJob() {}

    /**
     * The call that opens a folder. A first line has lost the types of its values, and the first versions had no digests.
     * The call supplies both, where it has the same text or the same names of files.
     *
     * @param words its command line
     * @param values the same flags with their types
     */
    public record Call(List<String> words, Map<String, Object> values, Map<String, String> digests) {
        public static final Call NONE = new Call(List.of(), Map.of(), Map.of());
    }

    /** The record in today's format; empty if {@code hone rlhf} has not written to the folder. */
    public static <T> Optional<T> read(Path out, Call call, Class<T> type) {
        StateFile file = new StateFile(out.resolve(FILE), FORMAT, REMEDY);
        return file.read(type, StoredJob::nameEncoder).or(() -> Optional.of(flags(out.resolve(PIPELINE)))
                .filter(flags -> flags.containsKey("model"))
                .map(flags -> new StateFile(out.resolve(PIPELINE), FORMAT, REMEDY).value(convert(out, flags, call),
                        type)));
    }

    /** Records without the name of their encoder have the same one. */
    private static void nameEncoder(ObjectNode job) {
        if (job.path("chosen") instanceof ObjectNode chosen && chosen.path("encoder").asBoolean(false)
                && !chosen.hasNonNull("encoderName") && !job.path("settings").has("reward_base")) {
            chosen.put("encoderName", ENCODER);
        }
    }

    /** The part {@code chosen} of the record alone. */
    public static <T> Optional<T> chosen(Path out, Class<T> type) {
        StateFile file = new StateFile(out.resolve(FILE), FORMAT, REMEDY);
        return file.read(JsonNode.class, _ -> {})
                .map(job -> job.path("chosen")).or(() -> part(out, CHOSEN, "stages").map(StoredJob::completed))
                .map(chosen -> file.value(chosen, type));
    }

    /** Whether {@code hone rlhf} has written to a folder. */
    public static boolean isIn(Path out) {
        return Stream.of(FILE, INPUTS).map(out::resolve).anyMatch(Files::exists);
    }

    /** Removes the files that the stored record replaces. */
    public static void removeReplaced(Path out) {
        if (flags(out.resolve(PIPELINE)).isEmpty()) { return; }
        for (String name : List.of(CHOSEN, INPUTS)) {
            Path file = out.resolve(name);
            boolean own = TryParse.json(StateFile.JSON, file).filter(json -> json.has("stages") || json.has("digests"))
                    .isPresent();
            if (own) { AtomicFiles.writing(file, () -> Files.delete(file)); }
        }
    }

    /** The first versions wrote whole paths into the file, and their folder only into its first line. */
    static boolean hasBegunWith(Path file, String out) {
        return out.equals(flags(file).get("out"))
                && Stream.of(StoredManifest.PIPELINE, CHOSEN, FILE).map(file::resolveSibling).anyMatch(Files::exists);
    }

    private static ObjectNode convert(Path out, Map<String, String> flags, Call call) {
        ObjectNode job = StateFile.JSON.createObjectNode().put("format", FORMAT);
        ObjectNode settings = job.putObject("settings");
        ObjectNode ofStages = job.putObject("flags");
        Map<String, String> called = flags(call.words().stream().map(UrlKeys::masked).toList());
        flags.forEach((key, text) -> (SETTINGS.contains(key) ? settings : ofStages).set(key, StateFile.JSON
                .valueToTree(text.equals(called.get(key)) ? call.values().getOrDefault(key, text) : text)));
        if (!settings.has("method")) { settings.put("method", "grpo"); }

        Optional<ObjectNode> inputs = part(out, INPUTS, "digests");
        ObjectNode digests = job.putObject("digests");
        inputs.ifPresentOrElse(stored -> digests.setAll(stored.withObjectProperty("digests")),
                () -> call.digests().forEach((key, digest) -> {
                    if (StoredPipeline.isSameInput(flags.getOrDefault(key, ""), called.getOrDefault(key, ""))) {
                        digests.put(key, digest);
                    }
                }));

        List<Section> stages = YamlFile.staged(out.resolve(PIPELINE), "stages").sections();
        job.set("rows", rows(out.resolve("data"), inputs, stages));
        job.set("chosen", completed(part(out, CHOSEN, "stages").orElseGet(job::objectNode)).put("encoder",
                stages.stream().anyMatch(stage -> stage.texts("model").contains(ENCODER))));
        nameEncoder(job);
        ObjectNode rounds = job.putObject("rounds").put("earlierRatings", 0);
        ArrayNode imitated = rounds.putArray("imitated");
        for (Section stage : stages) {
            String name = stage.text("name").or(() -> stage.text("command")).orElse("");
            if (name.equals("rate")) {
                stage.text("earlier_ratings").flatMap(TryParse::number)
                        .ifPresent(count -> rounds.put("earlierRatings", count.intValue()));
            } else if (name.matches("imitate(-\\d)?")) {
                imitated.add(name.equals("imitate") ? 1 : Integer.parseInt(name.substring("imitate-".length())));
            }
        }
        return job;
    }

    private static ObjectNode completed(ObjectNode chosen) {
        chosen.withObjectProperty("stages");
        return chosen.put("encoder", false).put("quantised", false);
    }

    /** The length of the answers is lost. The limits that follow from it are in the pipeline's file. */
    private static ObjectNode rows(Path folder, Optional<ObjectNode> inputs, List<Section> stages) {
        ObjectNode rows = StateFile.JSON.createObjectNode().put("longestAnswer", 0).put("plain", false);
        ObjectNode counts = rows.putObject("counts");
        for (Path file : AtomicFiles.childrenIfReadable(folder)) {
            String name = String.valueOf(file.getFileName());
            if (!name.endsWith(".jsonl")) { continue; }
            try (BufferedReader lines = Files.newBufferedReader(file, StandardCharsets.ISO_8859_1)) {
                String first = lines.readLine();
                if (first == null) { continue; }
                counts.put(name.substring(0, name.length() - ".jsonl".length()), 1 + lines.lines().count());
                if (name.equals("pairs.jsonl")) { rows.put("plain", first.startsWith("{\"chosen\"")); }
            } catch (IOException e) {
                throw AtomicFiles.unreadable(file, e);
            }
        }
        inputs.ifPresentOrElse(stored -> rows.set("obstacle", stored.get("obstacle")), () -> {
            if (stages.stream().allMatch(stage -> stage.texts("command").contains("sft"))) {
                rows.put("obstacle", "the pipeline began with too few judgements for a reward model");
            }
        });
        return rows;
    }

    /** @param key which the file must have */
    private static Optional<ObjectNode> part(Path out, String name, String key) {
        StateFile file = new StateFile(out.resolve(name), 1, REMEDY);
        return flags(out.resolve(PIPELINE)).isEmpty() ? Optional.empty() : file.read(ObjectNode.class, json -> {
            if (!json.path(key).isObject()) { throw file.damaged("no " + key); }
        });
    }

    /** Empty if the file is missing, or if a user has written it. */
    private static Map<String, String> flags(Path file) {
        String line = Files.isRegularFile(file)
                ? new String(AtomicFiles.read(file), StandardCharsets.UTF_8).lines().findFirst().orElse("")
                : "";
        if (!line.startsWith(HEADING)) { return Map.of(); }
        return flags(WORD.matcher(UrlKeys.masked(line)).results()
                .map(word -> word.group().replaceAll("'([^']*)'|\\\\(')", "$1$2")).toList());
    }

    private static Map<String, String> flags(List<String> words) {
        Map<String, StringJoiner> flags = new LinkedHashMap<>();
        StringJoiner value = new StringJoiner(",");
        for (String word : words) {
            if (word.startsWith("--")) {
                String[] parts = word.substring(2).split("=", 2);
                value = new StringJoiner(",").setEmptyValue("true");
                flags.put(parts[0].replace('-', '_'), parts.length == 1 ? value : value.add(parts[1]));
            } else {
                value.add(word);
            }
        }
        Map<String, String> texts = new LinkedHashMap<>();
        flags.forEach((key, text) -> texts.put(key, text.toString().replaceAll("[\\p{Cc}\\p{Zl}\\p{Zp}]", " ")));
        return texts;
    }
}
