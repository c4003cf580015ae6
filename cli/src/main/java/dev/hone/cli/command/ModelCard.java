package dev.hone.cli.command;

import module java.base;
import dev.hone.config.io.Sha256;
import dev.hone.hub.Hub;
import dev.hone.model.AdapterFolder;
import dev.hone.model.StoredManifest;
import dev.hone.pipeline.io.Results;
import dev.hone.train.checkpoint.CheckpointJson;
import dev.hone.train.checkpoint.RunFolder;
import tools.jackson.databind.JsonNode;

/**
 * The model card of a repository: origin of the model, training, and how to run it. Details of the training come from
 * the run's folder around the model, if there is one.
 *
 * @param autoClass class in transformers, without {@code Auto}
 * @param run configuration in the manifest; missing without a run
 * @param method command that trained it
 * @param metrics of its last step
 */
record ModelCard(String name, boolean adapter, String autoClass, JsonNode run, String method, JsonNode metrics) {
    private static final List<String> SETTINGS = List.of("train_mode", "learning_rate", "lr_scheduler_type", "optim",
            "num_train_epochs", "max_steps", "per_device_train_batch_size", "gradient_accumulation_steps", "max_length",
            "lora_r", "lora_alpha", "beta", "loss_type", "reward", "seed", "dtype");
    private static final Set<String> UNTOLD = Set.of("step", "time", "step_seconds", "tokens_per_second", "grad_norm");

    /** A new run must replace the card, which would otherwise describe the previous model. */
    private static String lastLine(String text) {
        return "<!-- Made by hone push, which writes this page anew unless you edit it. "
                + Sha256.hex(text.getBytes(StandardCharsets.UTF_8)).substring(0, 16) + " -->\n";
    }

    /** Whether Hone has written a card, and nobody has edited it. */
    static boolean isMade(Path card) {
        String text = Results.text(card);
        String body = text.substring(0, Math.max(0, text.lastIndexOf("<!--")));
        return text.equals(body + lastLine(body));
    }

    static ModelCard of(Path folder, String name) {
        RunFolder run = new RunFolder(
                Objects.requireNonNullElse(folder.toAbsolutePath().normalize().getParent(), folder));
        StoredManifest manifest = StoredManifest.read(run.root());
        return new ModelCard(name, AdapterFolder.isAdapter(folder), autoClass(folder),
                CheckpointJson.MAPPER.valueToTree(manifest.settings()),
                manifest.method().orElse(""),
                json(run.metrics(), text -> text.lines().toList().getLast()));
    }

    private static String autoClass(Path folder) {
        JsonNode model = json(folder.resolve("config.json"), text -> text);
        String task = json(folder.resolve(AdapterFolder.CONFIG), text -> text).path("task_type").asString("");
        return "ModelFor" + (task.equals("SEQ_CLS")
                || model.path("architectures").path(0).asString("").endsWith("ForSequenceClassification")
                        ? "SequenceClassification"
                        : task.equals("SEQ_2_SEQ_LM") || model.path("is_encoder_decoder").asBoolean(false)
                                ? "Seq2SeqLM"
                                : "CausalLM");
    }

    private static JsonNode json(Path file, UnaryOperator<String> part) {
        String text = Results.text(file);
        return CheckpointJson.MAPPER.readTree(text.isBlank() ? "{}" : part.apply(text));
    }

    String text() {
        Optional<String> base = names("model").findFirst();
        List<String> data = names("data").toList();
        StringBuilder text = new StringBuilder("---\n");
        base.filter(Hub::isName).ifPresent(model -> text.append("base_model: ").append(repository(model)).append('\n'));
        List<String> sets = data.stream().filter(Hub::isName).map(ModelCard::repository).distinct().toList();
        if (!sets.isEmpty()) { text.append("datasets:\n").append(lines(sets.stream().map(set -> "- " + set))); }
        text.append("library_name: ").append(adapter ? "peft" : "transformers").append("\ntags:\n- hone\n")
                .append(method.isEmpty() ? "" : "- " + method + "\n").append("---\n\n# ")
                .append(name.substring(name.indexOf('/') + 1)).append("\n\n");
        text.append(base.isEmpty()
                ? "A model written by Hone.\n"
                : "`" + base.get() + "`, trained by `hone " + method + "` on " + String.join(", ", data.stream()
                        .map(each -> "`" + each + "`").toList()) + ".\n");
        table(text, "Settings", SETTINGS.stream().filter(run::has).map(key -> Map.entry(key, run.path(key))));
        table(text, "Metrics of the last step",
                metrics.propertyStream().filter(each -> !UNTOLD.contains(each.getKey())));
        text.append("\n## Use\n\n```\nhone chat --model ").append(name).append("\n```\n\n").append(adapter
                ? "PEFT opens it as well: `AutoPeft"
                : "It opens in transformers too: `Auto").append(autoClass).append(".from_pretrained(\"").append(name)
                .append("\")`.\n")
                .append("\n");
        return text + lastLine(text.toString());
    }

    /** The value of a setting: a hub name, or only the last part of a path, because the rest belongs to a machine. */
    private Stream<String> names(String key) {
        JsonNode value = run.path(key);
        return (value.isArray() ? value.valueStream() : Stream.of(value)).map(each -> each.asString(""))
                .filter(each -> !each.isEmpty())
                .map(each -> Hub.isName(each) && !Files.exists(Path.of(each))
                        ? each
                        : String.valueOf(Path.of(each).getFileName()));
    }

    private static String repository(String name) { return name.replaceFirst("[@:].*", ""); }

    private static String lines(Stream<String> lines) {
        return lines.map(line -> line + "\n").collect(Collectors.joining());
    }

    private static void table(StringBuilder text, String heading, Stream<Map.Entry<String, JsonNode>> rows) {
        String cells = lines(rows.map(row -> "| " + row.getKey() + " | "
                + (row.getValue().isContainer() ? row.getValue().toString() : row.getValue().asString()).replace("|",
                        "\\|")
                + " |"));
        if (!cells.isEmpty()) { text.append("\n## ").append(heading).append("\n\n| | |\n|---|---|\n").append(cells); }
    }
}
