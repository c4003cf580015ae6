package dev.hone.train.distillation;

import module java.base;
import dev.hone.text.DataException;
import dev.hone.text.Message;
import dev.hone.text.Role;
import dev.hone.text.data.DataKind;
import dev.hone.text.data.Passage;
import dev.hone.text.data.Sample;
import dev.hone.text.encode.EncodeOptions;
import dev.hone.text.encode.Example;
import dev.hone.text.encode.ExampleEncoder;
import dev.hone.text.template.ChatTemplate;
import dev.hone.train.data.PromptRow;
import dev.hone.train.data.PromptText;
import dev.hone.train.settings.JobSettings;
import dev.hone.train.settings.TeacherSettings;

/**
 * Prompts with more information for the teacher than for the student, so that a model can teach itself (SDFT, arXiv
 * 2601.19897).
 *
 * @param longer maps the student's prompt tokens to the teacher's
 */
public record TeacherPrompts(Map<IntBuffer, int[]> longer) implements UnaryOperator<Example> {
    /**
     * @param template of the student's rows
     * @throws DataException if a row lacks the {@code privileged_context} column
     */
    static TeacherPrompts read(JobSettings settings, TeacherSettings named, Optional<ChatTemplate> template) {
        PromptText text = PromptText.load(settings.text(), settings.data());
        ExampleEncoder encoder = ExampleEncoder.of(text.tokenizer(), template,
                EncodeOptions.of(Integer.MAX_VALUE));
        Map<IntBuffer, int[]> longer = new HashMap<>();
        for (PromptRow row : Stream.concat(text.training().stream(), text.evaluation().stream()).toList()) {
            Optional<String> context = Optional.ofNullable(row.prompt().fields().get(named.privilegedContext()));
            if (context.isEmpty()) {
                throw new DataException(row.prompt().origin() + ": no column " + named.privilegedContext()
                        + ", which privileged_context names as the teacher's additional input; the columns are "
                        + new TreeSet<>(row.prompt().fields().keySet()));
            }
            longer.put(IntBuffer.wrap(encoder.encode(row.prompt(), DataKind.PROMPTS).packed().ids()),
                    encoder.encode(asking(row.prompt(), asked -> named.prompt(asked, context.get())), DataKind.PROMPTS)
                            .packed().ids());
        }
        return new TeacherPrompts(longer);
    }

    /** A copy of a prompt with a changed last user turn. */
    public static Sample asking(Sample sample, UnaryOperator<String> more) {
        List<Message> turns = new ArrayList<>(sample.prompt().messages());
        int last = IntStream.range(0, turns.size()).filter(i -> turns.get(i).role() == Role.USER).max()
                .orElse(turns.size() - 1);
        Message asked = turns.get(last);
        turns.set(last, new Message(asked.role(), more.apply(asked.content()), asked.extras()));
        Passage prompt = sample.prompt() instanceof Passage.Dialogue dialogue
                ? dialogue.with(turns)
                : new Passage.Dialogue(turns);
        return new Sample(prompt, List.of(), Map.of());
    }

    /** The row with the teacher's prompt and the same completion. */
    @Override public Example apply(Example row) {
        int[] prompt = AnswerWriter.prompt(row);
        int[] other = Optional.ofNullable(longer.get(IntBuffer.wrap(prompt))).orElseThrow(() -> new DataException(
                "a row's prompt was truncated, so the teacher's prompt for it cannot be built: raise max_length"));
        return Example.of(other, List.of(AnswerWriter.answer(row)));
    }
}
