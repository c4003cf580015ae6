package dev.hone.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import org.junit.jupiter.api.Test;

/**
 * Names that may stand in one module only: a model family's in {@code model}, an algorithm's nowhere in {@code train}.
 */
class NamesTest {
    private static final Pattern FAMILY = Pattern.compile(
            "(?i)(?<![a-z])((?<!stack-)llama(?!\\.cpp)|mistral|mixtral|qwen|gpt-?2|gpt_?neox|gemma|phi-?\\d|falcon|opt-\\d|bloom|deepseek)");
    private static final Pattern ALGORITHM = Pattern.compile(
            "(?i)(sft|dpo|ipo|kto|orpo|cpo|simpo|ppo|rloo|grpo|reinforce|raft|gkd|nash_md|xpo)");

    @Test
    void noFamilyOutsideOfModel() {
        List<ParsedSource> sources = ParsedSource
                .of(Project.MODULES.stream().filter(module -> !module.equals("model")).toList());
        assertThat(found(sources, FAMILY, source -> Stream.concat(source.strings().stream(),
                source.declared().stream()))).isEmpty();
    }

    @Test
    void theRuleFindsFamilies() {
        List<ParsedSource> model = ParsedSource.of(List.of("model"));
        assertThat(found(model, FAMILY, source -> source.strings().stream())).isNotEmpty();
    }

    /** A text that is an algorithm's name and nothing else is there to be compared with. */
    @Test
    void theTrainerAsksForNoAlgorithm() {
        List<String> names = ParsedSource.of(List.of("train")).stream()
                .flatMap(source -> source.strings().stream().filter(text -> ALGORITHM.matcher(text).matches())
                        .map(text -> Project.name(source.file()) + ": \"" + text + "\""))
                .toList();
        assertThat(names).isEmpty();
    }

    private static List<String> found(List<ParsedSource> sources, Pattern pattern,
            Function<ParsedSource, Stream<String>> words) {
        return sources.stream().flatMap(source -> words.apply(source).filter(word -> pattern.matcher(word).find())
                .map(word -> Project.name(source.file()) + ": " + word)).toList();
    }
}
