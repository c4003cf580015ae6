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
            + "|(tokenizer|spiece|spm)\\.model"
            + "|(processor|(video_)?preprocessor)_config\\.json|(additional_chat_templates/)?[\\w.-]+\\.jinja";
    /** The settings of sentence-transformers and of its modules. A plan needs them to know a decoder that embeds. */
    private static final String SENTENCE_CONFIG = "(modules|config_sentence_transformers|sentence_bert_config)\\.json"
            + "|[1-9]\\d*_\\w+/config\\.json";
    private static final String SENTENCE = SENTENCE_CONFIG + "|\\d+_Dense/(model\\.safetensors|pytorch_model\\.bin)";
    /** The ending of a file that lists the files of sharded weights, whose names can be chosen freely. */
    static final String INDEX = ".index.json";
    /** The forms of a model's weights, by priority. */
    private static final List<String> FORMS = List.of("model.safetensors", "model.safetensors" + INDEX,
            "pytorch_model.bin", "pytorch_model.bin" + INDEX);
    private static final String WEIGHTS = "(adapter_model|ilql_heads)\\.safetensors";
    private static final String OTHER_WEIGHTS = ".*\\.(safetensors|bin|pt|pth|ckpt|h5|msgpack|gguf)";
    /** A part of a split GGUF file, with the beginning of its name and the number of parts. */
    private static final Pattern PART = Pattern.compile("(.*)-\\d{5}-of-(?!00000)(\\d{5})\\.gguf");
    /** Projectors and draft heads have the same types as the models next to them. */
    private static final Pattern NO_MODEL = Pattern.compile("mmproj|(^|/)(mtp|eagle3|dflash|dspark)-");

    /** @throws HubException if the repository has no usable files */
    static List<String> of(Setting.Names wanted, HubName name, Listing listing) {
        Selection all = new Selection(name, listing.files());
        return switch (wanted) {
            case DATASET -> new DataSelection(name, listing).files();
            case MODEL -> name.part().isEmpty() ? all.model() : all.file();
            case TOKENIZER -> all.matching(TOKENIZER + "|" + SENTENCE_CONFIG);
            default -> all.matching(CONFIG + "|" + SENTENCE_CONFIG);
        };
    }

    /** Whether a file belongs to sentence-transformers. The cached copies of other programs often lack these. */
    static boolean isOfSentenceModel(String file) { return file.matches(SENTENCE); }

    private List<String> matching(String pattern) {
        return files.stream().filter(file -> file.matches(pattern)).toList();
    }

    private List<String> model() {
        String weights = WEIGHTS + "|" + Pattern.quote(FORMS.stream().filter(files::contains).findFirst().orElse(""));
        if (!matching(weights).isEmpty()) {
            return matching(TOKENIZER + "|" + SENTENCE + "|" + weights).stream()
                    .filter(file -> !file.endsWith("/pytorch_model.bin")
                            || !files.contains(file.replace("pytorch_model.bin", "model.safetensors")))
                    .toList();
        }
        List<String> comet = List.of("hparams.yaml", "checkpoints/model.ckpt");
        if (files.containsAll(comet)) { return comet; }
        List<String> others = matching(OTHER_WEIGHTS);
        throw new HubException(name + " has "
                + (others.isEmpty() ? "no weights" : "weights only as " + String.join(", ", others))
                + ", expected " + String.join(" or ", FORMS) + ": look for a revision with safetensors, such as "
                + name.repository() + "@refs/pr/1, or name a file of GGUF or RWKV as " + name.repository()
                + ":FILE.gguf or :FILE.pth, or a GGUF type such as :Q4_K_M");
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

    /** The file that the name gives, or the GGUF file of the type that it gives. A split file has several parts. */
    private List<String> file() {
        List<String> choices = matching(".*\\.(gguf|pth)");
        if (choices.contains(name.part())) { return parts(name.part()); }
        Pattern type = Pattern.compile("(?i)(^|[-._/])" + Pattern.quote(name.part()) + "[-.]");
        Map<String, String> models = new TreeMap<>(); // by the name of the whole file, which is preferred to its parts
        for (String file : matching(".*\\.gguf")) {
            if (!type.matcher(file).find() || NO_MODEL.matcher(file).find()) { continue; }
            models.merge(PART.matcher(file).replaceFirst("$1.gguf"), file,
                    (known, next) -> PART.matcher(next).matches() ? known : next);
        }
        if (models.size() == 1) { return parts(models.values().iterator().next()); }
        if (models.size() > 1) {
            throw new HubException(name + " matches several files, expected one: name one of "
                    + String.join(", ", models.values()) + " after the colon");
        }
        throw new HubException(name + " names a file or type that is not there, expected "
                + (choices.isEmpty()
                        ? "a repository with GGUF files or the .pth files of RWKV"
                        : "one of " + String.join(", ", choices))
                + ": correct or remove the part after the colon");
    }

    private List<String> parts(String file) {
        Matcher split = PART.matcher(file);
        if (!split.matches()) { return List.of(file); }
        List<String> parts = IntStream.rangeClosed(1, Integer.parseInt(split.group(2)))
                .mapToObj(
                        part -> String.format(Locale.ROOT, "%s-%05d-of-%s.gguf", split.group(1), part, split.group(2)))
                .toList();
        parts.stream().filter(part -> !files.contains(part)).findFirst().ifPresent(missing -> {
            throw new HubException(name + " is a split file, but the repository lacks its part " + missing
                    + ": choose another type or revision, or ask the model's author");
        });
        return parts;
    }
}
