package dev.hone.hub;

import module java.base;
import dev.hone.config.Setting;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.json.JsonMapper;

/** Selects the required files of a repository, since many hold the same weights in several formats. */
record Selection(HubName name, List<String> files) {
    private static final String CONFIG = "(adapter_|hf_quant_)?config\\.json";
    private static final String TOKENIZER = CONFIG + "|(generation_config|tokenizer|tokenizer_config|special_tokens_map"
            + "|added_tokens|vocab|chat_template|hone)\\.json|(merges|vocab|rwkv_vocab_v20230424)\\.txt"
            + "|(tokenizer|spiece)\\.model"
            + "|(processor|(video_)?preprocessor)_config\\.json|(additional_chat_templates/)?[\\w.-]+\\.jinja";
    /** The ending of a file that lists the files of sharded weights, whose names can be chosen freely. */
    static final String INDEX = ".index.json";
    /** The forms of a model's weights, by priority. */
    private static final List<String> FORMS = List.of("model.safetensors", "model.safetensors" + INDEX,
            "pytorch_model.bin", "pytorch_model.bin" + INDEX);
    private static final String WEIGHTS = "(adapter_model|ilql_heads)\\.safetensors";
    private static final String OTHER_WEIGHTS = ".*\\.(safetensors|bin|pt|pth|ckpt|h5|msgpack|gguf)";

    /** @throws HubException if the repository has no usable files */
    static List<String> of(Setting.Names wanted, HubName name, Listing listing) {
        Selection all = new Selection(name, listing.files());
        return switch (wanted) {
            case DATASET -> new DataSelection(name, listing).files();
            case MODEL -> name.part().isEmpty() ? all.model() : all.file();
            case TOKENIZER -> all.matching(TOKENIZER);
            default -> all.matching(CONFIG);
        };
    }

    private List<String> matching(String pattern) {
        return files.stream().filter(file -> file.matches(pattern)).toList();
    }

    private List<String> model() {
        String weights = WEIGHTS + "|" + Pattern.quote(FORMS.stream().filter(files::contains).findFirst().orElse(""));
        if (!matching(weights).isEmpty()) { return matching(TOKENIZER + "|" + weights); }
        List<String> comet = List.of("hparams.yaml", "checkpoints/model.ckpt");
        if (files.containsAll(comet)) { return comet; }
        List<String> others = matching(OTHER_WEIGHTS);
        throw new HubException(name + " has "
                + (others.isEmpty() ? "no weights" : "weights only as " + String.join(", ", others))
                + ", expected " + String.join(" or ", FORMS) + ": look for a revision with safetensors, such as "
                + name.repository() + "@refs/pr/1, or name a file of GGUF or RWKV as " + name.repository()
                + ":FILE.gguf or :FILE.pth");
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
        throw new HubException(name + " lacks " + String.join(", ", missing) + ", which its " + index.getFileName()
                + " names: look for another revision, or ask the model's author");
    }

    private List<String> file() {
        List<String> files = matching(".*\\.(gguf|pth)");
        if (files.contains(name.part())) { return List.of(name.part()); }
        throw new HubException(name + " names a file that is not there, expected "
                + (files.isEmpty()
                        ? "a repository with GGUF files or the .pth files of RWKV"
                        : "one of " + String.join(", ", files))
                + ": correct or remove the part after the colon");
    }

}
