package dev.hone.train.data;

import module java.base;
import dev.hone.config.io.RowList;
import dev.hone.text.Message;
import dev.hone.text.Role;
import dev.hone.text.TemplateException;
import dev.hone.text.data.Dataset;
import dev.hone.text.data.Passage;
import dev.hone.text.data.Sample;
import dev.hone.text.data.file.JsonText;
import dev.hone.text.template.ChatTemplate;
import org.jspecify.annotations.Nullable;

/**
 * Converts the arguments of tool calls to the type that a chat template supports. Samples contain objects, but some
 * templates, such as DeepSeek's, concatenate JSON text.
 */
public final class CallArguments {
    private static final Map<String, Object> ARGUMENTS = Map.of("city", "Rome");

    private CallArguments() {}

    /** Returns the samples unchanged, or with arguments as JSON text if the template supports only text. */
    public static Dataset fit(Dataset dataset, Optional<ChatTemplate> template) {
        boolean calls = dataset.samples().stream().flatMap(CallArguments::turns)
                .anyMatch(Message::hasToolCalls);
        if (!calls || template.isEmpty() || writes(template.get(), ARGUMENTS)
                || !writes(template.get(), text(ARGUMENTS))) {
            return dataset;
        }
        return new Dataset(RowList.map(dataset.samples(), sample -> sample.withPrompt(changed(sample.prompt()))
                .withAnswers(sample.answers().stream().map(CallArguments::changed).toList())),
                dataset.mapping(), dataset.skipped());
    }

    private static Stream<Message> turns(Sample sample) {
        return Stream.concat(Stream.of(sample.prompt()), sample.answers().stream())
                .flatMap(passage -> passage.messages().stream());
    }

    private static boolean writes(ChatTemplate template, Object arguments) {
        Object call = Map.of("id", "call00001", "type", "function", "function",
                Map.of("name", "get_weather", "arguments", arguments));
        try {
            template.render(List.of(Message.user("Weather?"),
                    new Message(Role.ASSISTANT, "", Map.of("tool_calls", List.of(call)))), ChatTemplate.Options.WHOLE);
            return true;
        } catch (TemplateException refused) {
            return false;
        }
    }

    private static Passage changed(Passage passage) {
        return passage instanceof Passage.Dialogue dialogue
                ? dialogue.with(
                        dialogue.messages().stream().map(turn -> turn.withArgumentsAsText(CallArguments::text))
                                .toList())
                : passage;
    }

    /** JSON with spaces after commas and colons, as OpenAI and Python write it. */
    private static String text(@Nullable Object value) {
        return switch (value) {
            case Map<?, ?> fields -> fields.entrySet().stream().map(field -> text(field.getKey()) + ": "
                    + text(field.getValue())).collect(Collectors.joining(", ", "{", "}"));
            case List<?> list -> list.stream().map(CallArguments::text).collect(Collectors.joining(", ", "[", "]"));
            case null, default -> JsonText.MAPPER.writeValueAsString(value);
        };
    }
}
