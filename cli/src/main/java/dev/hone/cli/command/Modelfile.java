package dev.hone.cli.command;

import module java.base;
import dev.hone.model.GgufArchitecture;
import dev.hone.model.ollama.OllamaTemplate;
import dev.hone.rollout.ModelText;
import dev.hone.rollout.sampling.Sampling;
import dev.hone.text.tokenizer.Tokenizer;

/**
 * The file for {@code ollama create}: names of the GGUF files, sampling settings, end tokens, system prompt and chat
 * template.
 *
 * @param warnings what the file leaves out
 * @see <a href="https://docs.ollama.com/modelfile">Modelfile reference</a>
 */
record Modelfile(String text, List<String> warnings) {
    /** @param converts whether the chat template becomes a Go template */
    static Modelfile of(Path gguf, Optional<Path> projector, ModelText model, GgufArchitecture architecture,
            boolean converts) {
        StringBuilder text = new StringBuilder("FROM ./" + gguf.getFileName() + "\n");
        List<String> warnings = new ArrayList<>();
        projector.ifPresent(file -> text.append("FROM ./").append(file.getFileName()).append('\n'));
        Sampling sampling = model.defaults().sampling();
        Map<String, Number> parameters = new LinkedHashMap<>();
        parameters.put("temperature", sampling.temperature());
        // Ollama's OpenAI route sets the temperature 1 if a request has none, but it keeps top_k.
        parameters.put("top_k", sampling.greedy() ? 1 : sampling.topK());
        parameters.put("top_p", sampling.topP());
        parameters.put("min_p", sampling.minP());
        parameters.put("repeat_penalty", sampling.repetitionPenalty());
        parameters.forEach(
                (name, value) -> text.append("PARAMETER ").append(name).append(' ').append(value).append('\n'));
        model.endTokens().stream().sorted().map(model.tokenizer().vocabulary()::token).flatMap(Optional::stream)
                .forEach(token -> text.append("PARAMETER stop \"").append(token).append("\"\n"));
        model.template().ifPresent(template -> {
            OllamaTemplate converted = new OllamaTemplate(template, begin(model.tokenizer()), architecture, converts);
            text.append(converted.instructions());
            warnings.addAll(converted.warnings());
        });
        return new Modelfile(text.toString(), warnings);
    }

    /** The token that the tokenizer puts before each text. */
    private static String begin(Tokenizer tokenizer) {
        int[] added = tokenizer.encodeWithSpecialTokens("");
        boolean begins = added.length > 0 && tokenizer.vocabulary().bos().equals(OptionalInt.of(added[0]));
        return begins ? tokenizer.vocabulary().token(added[0]).orElse("") : "";
    }
}
