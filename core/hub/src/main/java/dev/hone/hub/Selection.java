package dev.hone.hub;

import module java.base;
import dev.hone.config.Setting;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.json.JsonMapper;

/** Selects the required files of a repository, since many hold the same weights in several formats. */
record Selection(HubName name, List<String> files) {
    private static final String CONFIG = "(adapter_)?config\\.json";
    private static final String TOKENIZER = CONFIG + "|(generation_config|tokenizer|tokenizer_config|special_tokens_map"
            + "|added_tokens|vocab|chat_template)\\.json|(merges|vocab|rwkv_vocab_v20230424)\\.txt|tokenizer\\.model"
            + "|(processor|(video_)?preprocessor)_config\\.json|(additional_chat_templates/)?[\\w.-]+\\.jinja";
    /** Lists the files of sharded weights, whose names can be chosen freely. */
    static final String INDEX = "model.safetensors.index.json";
    private static final String ONE_FILE = "model.safetensors";
    private static final String WEIGHTS = "(adapter_model|ilql_heads)\\.safetensors";
    private static final String OTHER_WEIGHTS = ".*\\.(safetensors|bin|pt|pth|ckpt|h5|msgpack|gguf)";
    /** Excludes hidden files and the descriptions that the Python library writes, since they contain no rows. */
    private static final String DATA = "(?!(.*/)?(\\.|__[^/]*/|(dataset_infos?|dataset_dict|config)\\.json$))"
            + ".*\\.(parquet|(jsonl|ndjson|json|csv|tsv)(\\.(gz|zst))?)";
    /** Shards as the Python library names them. For other files, a word in the path determines the split. */
    private static final Pattern SHARD = Pattern.compile("(?:.*/)?([\\w.]+)-\\d{5}-of-\\d{5}[^/]*");
    private static final Map<String, Pattern> SPLITS = new TreeMap<>(
            Map.of("test", word("test|testing|eval|evaluation"),
                    "validation", word("validation|valid|val|dev")));

    private static Pattern word(String words) {
        return Pattern.compile("(?i)(?:.*[^a-z])?(?:" + words + ")(?:[^a-z].*)?");
    }

    /** @throws HubException if the repository has no usable files */
    static List<String> of(Setting.Names wanted, HubName name, Listing listing) {
        Selection all = new Selection(name, listing.files());
        return switch (wanted) {
            case DATASET -> all.data();
            case MODEL -> name.part().isEmpty() ? all.model() : all.file();
            case TOKENIZER -> all.matching(TOKENIZER);
            default -> all.matching(CONFIG);
        };
    }

    private List<String> matching(String pattern) {
        return files.stream().filter(file -> file.matches(pattern)).toList();
    }

    private List<String> model() {
        String weights = WEIGHTS + "|" + Pattern.quote(files.contains(ONE_FILE) ? ONE_FILE : INDEX);
        if (!matching(weights).isEmpty()) { return matching(TOKENIZER + "|" + weights); }
        List<String> comet = List.of("hparams.yaml", "checkpoints/model.ckpt");
        if (files.containsAll(comet)) { return comet; }
        List<String> others = matching(OTHER_WEIGHTS);
        throw new HubException(name + " has "
                + (others.isEmpty() ? "no weights" : "weights only as " + String.join(", ", others))
                + ", expected " + ONE_FILE + ", or " + INDEX
                + " with the files that it lists (Hone does not open pickled files, which can run code): look for a"
                + " revision with safetensors, such as " + name.repository()
                + "@refs/pr/1, load it with transformers and save it with"
                + " save_pretrained(folder, safe_serialization=True), or take a GGUF file as " + name.repository()
                + ":FILE.gguf");
    }

    /** Adds the weight files that the model's index lists. */
    static List<String> withShards(List<String> files, HubName name, Listing listing, Path index) {
        Set<String> all = new LinkedHashSet<>(files);
        try {
            new JsonMapper().readTree(Files.readString(index)).path("weight_map")
                    .forEach(file -> all.add(file.asString("")));
        } catch (IOException | JacksonException broken) {
            throw new HubException(index + " cannot be read (" + broken.getMessage()
                    + "), expected the names of the model's files: remove it, then run the same command again", broken);
        }
        List<String> missing = all.stream().filter(file -> !listing.files().contains(file)).toList();
        if (missing.isEmpty()) { return List.copyOf(all); }
        throw new HubException(name + " lacks " + String.join(", ", missing) + ", which its " + INDEX
                + " names: look for another revision, or ask the model's author");
    }

    private List<String> file() {
        List<String> files = matching(".*\\.gguf");
        if (files.contains(name.part())) { return List.of(name.part()); }
        throw new HubException(name + " names a file that is not there, expected "
                + (files.isEmpty() ? "a repository with GGUF files" : "one of " + String.join(", ", files))
                + ": correct or remove the part after the colon");
    }

    private List<String> data() {
        if (files.contains(name.part())) { return List.of(name.part()); }
        Map<String, List<String>> parts = matching(DATA).stream()
                .collect(Collectors.groupingBy(Selection::part, TreeMap::new, Collectors.toList()));
        String wanted = name.part().isEmpty() ? "train" : name.part();
        List<String> found = parts.keySet().stream().filter(part -> ("/" + part).endsWith("/" + wanted)).toList();
        if (found.size() != 1) {
            throw new HubException("the data set " + name + " has " + (found.isEmpty() ? "no" : "more than one")
                    + " part "
                    + wanted + (parts.isEmpty()
                            ? " in .parquet, .jsonl, .json or .csv files: try " + name.repository()
                                    + "@refs/convert/parquet, where the hub keeps converted copies"
                            : ", expected one of " + String.join(", ", parts.keySet()) + ": write " + name.repository()
                                    + ":PART"));
        }
        List<String> chosen = parts.getOrDefault(found.getFirst(), List.of());
        List<String> tables = chosen.stream().filter(file -> file.endsWith(".parquet")).toList();
        return tables.isEmpty() ? chosen : tables; // the other files repeat the same rows
    }

    /** Returns a file's split with its folder in front, since equal splits in different folders are different data. */
    private static String part(String file) {
        String folder = file.substring(0, file.lastIndexOf('/') + 1);
        Matcher shard = SHARD.matcher(file);
        String split = shard.matches()
                ? shard.group(1)
                : SPLITS.entrySet().stream().filter(each -> each.getValue().matcher(file).matches())
                        .map(Map.Entry::getKey)
                        .findFirst().orElse("train");
        return folder.endsWith(split + "/") ? folder.substring(0, folder.length() - 1) : folder + split;
    }
}
