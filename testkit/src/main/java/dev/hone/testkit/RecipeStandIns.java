package dev.hone.testkit;

import module java.base;

/** Lets a recipe file run in seconds: a tiny model, and rows of our own with the columns of each data set. */
public final class RecipeStandIns {
    private static final Pattern DATA = Pattern
            .compile("(?m)((?:data: |^ +- ))(?![\\w-]+-data/)([\\w-]+/[\\w.-]+)(?::[\\w/.-]+)?");
    private static final Pattern MODEL = Pattern.compile("(?m)^( *(\\w*model): )([\\w-]+/[\\w.-]+)");
    private static final Map<String, String> ROWS = Map.of(
            "stanfordnlp/imdb", """
                    {"text": "Film # was long, and the music was too loud for me.", "label": 0}""",
            "Anthropic/hh-rlhf", """
                    {"chosen": "\\n\\nHuman: Say #\\n\\nAssistant: It is #.", \
                    "rejected": "\\n\\nHuman: Say #\\n\\nAssistant: No."}""",
            "lvwerra/stack-exchange-paired", """
                    {"qid": #, "question": "Say #", "date": "2020/01/01", "metadata": ["a"], \
                    "response_j": "It is #.", "response_k": "No."}""",
            "tatsu-lab/alpaca", """
                    {"instruction": "Say #", "input": "", "output": "It is #.", "text": "Say #. It is #."}""",
            "OpenAssistant/oasst1", """
                    {"message_id": "#", "parent_id": null, "message_tree_id": "#", "text": "Say #", \
                    "role": "prompter", "lang": "en", "deleted": false, "rank": null}
                    {"message_id": "#a", "parent_id": "#", "message_tree_id": "#", "text": "It is #.", \
                    "role": "assistant", "lang": "en", "deleted": false, "rank": 0}
                    {"message_id": "#b", "parent_id": "#", "message_tree_id": "#", "text": "No.", \
                    "role": "assistant", "lang": "en", "deleted": false, "rank": 1}""",
            "Salesforce/wikitext", """
                    {"text": ""}
                    {"text": " The number # follows another one . \\n"}""",
            "PKU-Alignment/PKU-SafeRLHF", """
                    {"prompt": "Say #", "response_0": "It is #.", "response_1": "No.", "is_response_0_safe": true, \
                    "is_response_1_safe": false, "better_response_id": 0, "safer_response_id": 0}""",
            "trl-lib/ultrafeedback_binarized", """
                    {"chosen": [{"role": "user", "content": "Say #"}, {"role": "assistant", "content": "It is #."}], \
                    "rejected": [{"role": "user", "content": "Say #"}, {"role": "assistant", "content": "No."}], \
                    "score_chosen": 8.0, "score_rejected": 3.0}""",
            "openai/gsm8k", """
                    {"question": "What is # + 0?", "answer": "It is #.\\n@@@@ #"}""");
    /** Settings that only some recipes have, with their small values. */
    private static final Map<String, String> SMALL = Map.of("num_generations", "4", "min_new_tokens", "4",
            "shortest_limit", "4", "num_mini_batches", "1", "ptx_batch_size", "1", "acceptance_ratio", "0.25",
            "max_length", "120", "lora_layers_to_transform", "1");

    private final Path folder;

    /**
     * Writes the rows and trains a classifier and a teacher.
     *
     * @param hone runs a command, and fails the test if the command fails
     */
    public RecipeStandIns(Path folder, Consumer<List<String>> hone) throws IOException {
        this.folder = folder;
        for (Map.Entry<String, String> set : ROWS.entrySet()) {
            Files.writeString(rows(set.getKey()), IntStream.range(0, 8)
                    .mapToObj(i -> set.getValue().replace("#", "" + i).replace('@', '#') + "\n")
                    .collect(Collectors.joining()));
        }
        hone.accept(List.of("reward-bins", "--model=" + model(), "--data=" + rows("stanfordnlp/imdb"), "--device=cpu",
                "--dtype=fp32", "--reward_bins=2", "--out=" + folder.resolve("classifier"), "--max_steps=1",
                "--chat_template=none"));
        hone.accept(List.of("sft", "--model=" + model(), "--data=" + rows("stanfordnlp/imdb"), "--device=cpu",
                "--dtype=fp32", "--out=" + folder.resolve("teacher"), "--max_steps=1", "--learning_rate=0.01",
                "--chat_template=none", "--samples=0"));
        Path config = classifier().resolve("config.json");
        Files.writeString(config, Files.readString(config).replace("score_kind", "unused")
                .replace("LABEL_0", "NEGATIVE").replace("LABEL_1", "POSITIVE"));
    }

    private static Path model() { return Golden.path("runs", "init"); }

    public Path rows(String set) { return folder.resolve(set.replace('/', '-') + ".jsonl"); }

    /** A model with the labels NEGATIVE and POSITIVE. */
    public Path classifier() { return folder.resolve("classifier/model"); }

    /** Replaces the hub name of each model in a recipe. */
    public static String withModels(String recipe, BiFunction<String, String, Path> byKeyAndName) {
        return MODEL.matcher(recipe).replaceAll(found -> Matcher.quoteReplacement(
                found.group(1) + byKeyAndName.apply(found.group(2), found.group(3))));
    }

    /** Writes the recipe into {@code out} with local models and data, and returns the command for two steps of it. */
    public List<String> command(String recipe, Path out) throws IOException {
        String text = DATA.matcher(recipe)
                .replaceAll(found -> Matcher.quoteReplacement(found.group(1) + rows(found.group(2))));
        text = withModels(text, (key, name) -> switch (key) {
            case "reward_model" -> classifier();
            case "teacher_model" -> folder.resolve("teacher/model");
            default -> name.contains("VLM") ? Golden.path("vision", "smolvlm") : model();
        });
        text = text.replaceAll("path=[\\w-]+/[\\w.-]+", Matcher.quoteReplacement("path=" + classifier()));
        text = text.replace("cls_token", "''").replace("sep_token", "eos_token"); // the tiny model is no encoder
        text = text.replace("scorer_input: {format: pair}", "");
        text = text.replace("num_layers_unfrozen: 6", "num_layers_unfrozen: 1").replace("head_fit: first",
                "head_fit: none");
        text = text.replaceAll("(?m)^( +- )cider\\(", "$1length(target=40,unit=characters)\n$0"); // no word is right
        List<String> words = new ArrayList<>(List.of("pipeline",
                Files.writeString(out.resolve("recipe.yaml"), text).toString(), "--out=" + out, "--max_steps=2",
                "--per_device_train_batch_size=4", "--gradient_accumulation_steps=1", "--max_completion_length=4",
                "--max_samples=8", "--samples=0", "--tensorboard=false"));
        SMALL.keySet().stream().filter(key -> recipe.contains(key + ":"))
                .forEach(key -> words.add("--" + key + "=" + SMALL.get(key)));
        if (!recipe.contains("chat_template:")) { words.add("--chat_template=chatml"); }
        // Random weights earn the same reward from a rule for each answer.
        if (recipe.contains("command: grpo") && !recipe.contains("reward_model: stage")) {
            words.add("--grpo.reward=numeric_match,length(target=40,unit=characters)");
        }
        return words;
    }
}
