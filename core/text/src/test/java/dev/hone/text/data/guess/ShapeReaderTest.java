package dev.hone.text.data.guess;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import module java.base;
import dev.hone.text.DataException;
import dev.hone.text.Message;
import dev.hone.text.data.Columns;
import dev.hone.text.data.DataKind;
import dev.hone.text.data.DialogueFormat;
import dev.hone.text.data.Passage;
import dev.hone.text.data.RowSamples;
import dev.hone.text.data.Sample;
import dev.hone.text.data.Schema;
import dev.hone.text.data.file.JsonText;
import dev.hone.text.data.file.Origin;
import dev.hone.text.data.file.Row;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.node.ObjectNode;

/** Columns as published data sets and usual programs have them, with rows of our own. */
class ShapeReaderTest {
    /** The samples of a row in short: {@code u:Sky? a:Blue.}, and for labelled data the answers with their numbers. */
    private static String read(DataKind kind, String json) {
        Row row = new Row((ObjectNode) JsonText.MAPPER.readTree(json.replace('\'', '"')), Origin.NOWHERE);
        Schema schema = RowSchemas.of(row, kind);
        Schema marked = schema.withDialogues(DialogueFormat.in(List.of(row), schema.texts()));
        return RowSamples.of(row, marked).stream().map(sample -> kind == DataKind.DEMONSTRATIONS
                ? sample.best()
                : sample).map(ShapeReaderTest::shown).collect(Collectors.joining(" || "));
    }

    private static String shown(Sample sample) {
        String numbers = sample.numbers().entrySet().stream().sorted(Map.Entry.comparingByKey())
                .map(label -> " " + label.getKey().text() + label.getValue()).collect(Collectors.joining());
        return (shown(sample.prompt()) + sample.answers().stream().map(answer -> " > " + shown(answer))
                .collect(Collectors.joining()) + numbers).strip();
    }

    private static String shown(Passage passage) {
        return passage.messages().isEmpty()
                ? passage.text()
                : passage.messages().stream().map(ShapeReaderTest::shown).collect(Collectors.joining(" "));
    }

    private static String shown(Message turn) {
        return turn.role().text().charAt(0) + ":" + turn.content().replace("\n\n", "/").replace('\n', '⏎');
    }

    @ParameterizedTest
    @CsvSource(delimiter = '§', quoteCharacter = '`', textBlock = """
            {'instruction': 'Translate', 'input': 'cat', 'output': 'chat', 'text': 'Below … Translate … cat … chat'} § u:Translate/cat > a:chat
            {'instruction': 'When?', 'context': 'In 1996.', 'response': '1996', 'category': 'qa'} § u:When?/In 1996. > a:1996
            {'id': '1', 'system_prompt': 'Be brief.', 'question': 'Sky?', 'response': 'Blue.'} § s:Be brief. u:Sky? > a:Blue.
            {'conversations': [{'from': 'human', 'value': 'Sky?'}, {'from': 'chatgpt', 'value': 'Blue.'}], 'system': 'Be brief.'} § s:Be brief. u:Sky? > a:Blue.
            {'instruction': 'And the sea?', 'input': '', 'output': 'Green.', 'history': [['Sky?', 'Blue.']]} § u:Sky? a:Blue. u:And the sea? > a:Green.
            {'problem': '1+1?', 'solution': 'It is 2.', 'answer': '2', 'level': 1} § u:1+1? > a:It is 2.
            {'type': 'x', 'query': '1+1?', 'original_question': 'One and one?', 'response': '2'} § u:1+1? > a:2
            {'source': 'x', 'conversation': [{'input': 'Sky?', 'output': 'Blue.'}, {'input': 'Sea?', 'output': 'Green.'}]} § u:Sky? a:Blue. u:Sea? > a:Green.
            {'conversations': ['Sky?', 'Blue.'], 'source': 'x'} § u:Sky? > a:Blue.
            {'id': '0', 'data': ['Sky?', 'Blue.', 'Sea?', 'Green.']} § u:Sky? a:Blue. u:Sea? > a:Green.
            {'text': '### Human: Sky?### Assistant: Blue.### Human: Sea?### Assistant: Green.'} § u:Sky? a:Blue. u:Sea? > a:Green.
            {'prompt': 'Sky?', 'prompt_id': '1', 'messages': [{'role': 'user', 'content': 'Sky?'}, {'role': 'assistant', 'content': 'Blue.'}]} § u:Sky? > a:Blue.
            {'title': 'T', 'context': 'The sky is blue.', 'question': 'Colour?', 'answers': {'text': ['blue', 'blue'], 'answer_start': [11, 11]}} § u:The sky is blue./Colour? > a:blue
            {'document': 'A long story.', 'summary': 'A story.', 'id': '1'} § u:A long story. > a:A story.
            {'article': 'A long story.', 'highlights': 'A story.', 'id': '1'} § u:A long story. > a:A story.
            {'inputs': 'Sky?', 'targets': 'Blue.', 'task': 'qa'} § u:Sky? > a:Blue.
            {'kind': 'qa', 'input': 'Sky?', 'target': 'Blue.'} § u:Sky? > a:Blue.
            {'prompt': 'Answer: Sky?', 'question': 'Sky?', 'completion': 'Blue.'} § u:Answer: Sky? > a:Blue.
            {'prompt': 'Answer. The sky is blue. Colour?', 'context': 'The sky is blue.', 'completion': 'Blue.'} § u:Answer. The sky is blue. Colour? > a:Blue.
            {'question': 'Colour?', 'context': 'It asks: Colour? The sky is blue.', 'answer': 'Blue.'} § u:It asks: Colour? The sky is blue./Colour? > a:Blue.
            {'question': 'Colour?', 'passages': ['The sky.', 'It is blue.'], 'answer': 'Blue.'} § u:The sky./It is blue./Colour? > a:Blue.
            {'prompt': 'Sky?', 'responses': ['Green.', 'Blue.'], 'scores': [1, 2]} § u:Sky? > a:Blue.
            {'Question': 'Sky?', 'Answer': 'Blue.'} § u:Sky? > a:Blue.
            {'User Input': 'Sky?', 'Completion': 'Blue.'} § u:Sky? > a:Blue.
            {'user': 'Sky?', 'assistant': 'Blue.'} § u:Sky? > a:Blue.
            {'content': 'A text.', 'path': 'a.txt', 'lang': 'en'} § > A text.
            """)
    void demonstrations(String row, String expected) {
        assertThat(read(DataKind.DEMONSTRATIONS, row)).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '§', quoteCharacter = '`', textBlock = """
            {'conversations': [{'from': 'human', 'value': 'Sky?'}], 'chosen': {'from': 'gpt', 'value': 'Blue.'}, 'rejected': {'from': 'gpt', 'value': 'Green.'}} § u:Sky? > a:Blue. > a:Green. place[0.0, 1.0]
            {'system': 'Be brief.', 'question': 'Sky?', 'chosen': 'Blue.', 'rejected': 'Green.'} § s:Be brief. u:Sky? > a:Blue. > a:Green. place[0.0, 1.0]
            {'prompt': [{'role': 'user', 'content': 'Sky?'}], 'chosen': [{'role': 'user', 'content': 'Sky?'}, {'role': 'assistant', 'content': 'Blue.'}], 'rejected': [{'role': 'user', 'content': 'Sky?'}, {'role': 'assistant', 'content': 'Green.'}]} § u:Sky? > a:Blue. > a:Green. place[0.0, 1.0]
            {'qid': 1, 'question': 'Sky?', 'response_j': 'Blue.', 'response_k': 'Green.'} § u:Sky? > a:Blue. > a:Green. place[0.0, 1.0]
            {'instruction': 'Sky?', 'completions': [{'response': 'Green.', 'overall_score': 1.0}, {'response': 'Blue.', 'overall_score': 2.0}]} § u:Sky? > a:Green. > a:Blue. score[1.0, 2.0]
            {'prompt': '\\n\\nHuman: Sky?\\n\\nAssistant: ', 'answers': [{'answer': 'Green.', 'model': 'x', 'rank': 2.0}, {'answer': 'Blue.', 'model': 'y', 'rank': 1.0}], 'turns': 1} § u:Sky? > a:Green. > a:Blue. place[1.0, 0.0]
            {'question': {'dataset': 'x', 'full_text': 'Sky?'}, 'answer_0': 'Blue.', 'score_0': 0.5, 'answer_1': 'Green.', 'score_1': -0.5} § u:Sky? > a:Blue. > a:Green. score[0.5, -0.5]
            {'info': {'id': '1', 'post': 'A story.', 'title': 'T'}, 'summaries': [{'text': 'No.', 'policy': 'x'}, {'text': 'Yes.', 'policy': 'y'}], 'choice': 1} § u:A story. > a:No. > a:Yes. place[1.0, 0.0]
            {'history': 'Sky?', 'human_ref_A': 'Green.', 'human_ref_B': 'Blue.', 'labels': 0, 'score_A': 2, 'score_B': 3, 'created_at_utc_A': 1, 'created_at_utc_B': 2} § u:Sky? > a:Green. > a:Blue. score[2.0, 3.0]
            {'conversation_a': [{'role': 'user', 'content': 'Sky?'}, {'role': 'assistant', 'content': 'Green.'}], 'conversation_b': [{'role': 'user', 'content': 'Sky?'}, {'role': 'assistant', 'content': 'Blue.'}], 'winner': 'model_b'} § u:Sky? > a:Blue. > a:Green. place[0.0, 1.0]
            {'prompt': 'Sky?', 'response_a': 'Green.', 'response_b': 'Blue.', 'winner_model_a': 0, 'winner_model_b': 1, 'winner_tie': 0} § u:Sky? > a:Green. > a:Blue. score[0.0, 1.0]
            {'prompt': 'Sky?', 'answer1': 'Green.', 'answer2': 'Blue.', 'comparison': [{'selected': 'right'}]} § u:Sky? > a:Blue. > a:Green. place[0.0, 1.0]
            {'prompt': 'Sky?', 'answer_a': 'Green.', 'answer_b': 'Blue.', 'verdict': '[[B]]'} § u:Sky? > a:Blue. > a:Green. place[0.0, 1.0]
            {'prompt': 'Sky?', 'response_1': 'Green.', 'response_2': 'Blue.', 'preferred': 2} § u:Sky? > a:Blue. > a:Green. place[0.0, 1.0]
            {'prompt': 'Sky?', 'response_0': 'Green.', 'response_1': 'Blue.', 'response_0_score': 1, 'response_1_score': 3} § u:Sky? > a:Green. > a:Blue. score[1.0, 3.0]
            {'prompt': 'Sky?', 'model_a_answer': 'Green.', 'model_b_answer': 'Blue.', 'winner': 'tie'} § u:Sky? > a:Green. > a:Blue. place[0.0, 0.0]
            {'prompt': 'Sky is?\\nA:', 'chosen': 'Sky is?\\nA: Blue.', 'rejected': 'Sky is?\\nA: Green.'} § `u:Sky is?⏎A: > a: Blue. > a: Green. place[0.0, 1.0]`
            {'problem': 'Sky?', 'generations': ['Green.', 'Blue.'], 'correctness': [false, true]} § u:Sky? > a:Green. > a:Blue. score[0.0, 1.0]
            {'prompt': 'Sky?', 'responses': ['Green.', 'Blue.'], 'rank': [2, 1]} § u:Sky? > a:Green. > a:Blue. place[1.0, 0.0]
            """)
    void preferences(String row, String expected) { assertThat(read(DataKind.PREFERENCES, row)).isEqualTo(expected); }

    @ParameterizedTest
    @CsvSource(delimiter = '§', quoteCharacter = '`', textBlock = """
            JUDGED § {'instruction': 'Translate', 'input': 'cat', 'output': 'chien', 'kto_tag': false} § u:Translate/cat > a:chien desirable[0.0]
            JUDGED § {'messages': [{'role': 'user', 'content': 'Sky?'}, {'role': 'assistant', 'content': 'Blue.'}], 'label': 'yes'} § u:Sky? > a:Blue. desirable[1.0]
            JUDGED § {'question': 'Sky?', 'answer': 'Green.', 'feedback': '👎🏽'} § u:Sky? > a:Green. desirable[0.0]
            JUDGED § {'question': 'Sky?', 'answer': 'Blue.', 'thumbs': 'thumbs-up'} § u:Sky? > a:Blue. desirable[1.0]
            JUDGED § {'question': 'Sky?', 'answer': 'Green.', 'label': -1} § u:Sky? > a:Green. desirable[0.0]
            GRADED § {'prompt': 'Sky?', 'response': 'Blue.', 'helpfulness': 4, 'correctness': 3, 'verbosity': 1} § u:Sky? > a:Blue. score[4.0]
            GRADED § {'messages': [{'role': 'user', 'content': 'Sky?'}, {'role': 'assistant', 'content': 'Blue.'}], 'score': 2} § u:Sky? > a:Blue. score[2.0]
            GRADED § {'prompt': 'Sky?', 'response': 'Blue.', 'quality': [5]} § u:Sky? > a:Blue. score[5.0]
            GRADED § {'text': 'a fine film', 'label': 'positive'} § > a fine film score[1.0]
            GRADED § {'sentence': 'a fine film', 'label': 1, 'idx': 0} § > a fine film score[1.0]
            STEPS § {'problem': '1+2+3?', 'steps': [{'text': '1+2=3', 'rating': 1}, {'text': '3+3=7', 'rating': -1}]} § u:1+2+3? > 1+2=3 > 3+3=7 correct[1.0, 0.0]
            PROMPTS § {'context': 'The sky is blue.', 'question': 'Colour?', 'answer': 'blue'} § u:The sky is blue./Colour?
            PROMPTS § {'messages': [{'role': 'user', 'content': 'Sky?'}], 'ground_truth': 'Blue.', 'dataset': 'x'} § u:Sky?
            PROMPTS § {'problem': '1+1?', 'solution': '2'} § u:1+1?
            """)
    void otherKinds(DataKind kind, String row, String expected) { assertThat(read(kind, row)).isEqualTo(expected); }

    @ParameterizedTest
    @CsvSource(delimiter = '§', quoteCharacter = '`', textBlock = """
            PREFERENCES § {'prompt': 'Sky?', 'responses': ['Green.', 'Blue.'], 'points': [1, 2]} § scores=points
            PREFERENCES § {'prompt': 'Sky?', 'responses': [{'text': 'Green.', 'points': 1}, {'text': 'Blue.', 'points': 2}]} § scores=responses.points
            PREFERENCES § {'prompt': 'Sky?', 'response_a': 'Green.', 'response_b': 'Blue.', 'label': 0} § the column label has the unknown value
            PREFERENCES § {'prompt': 'Sky?', 'response_1': 'Green.', 'response_2': 'Blue.', 'strength': -2} § no column identifies the better one
            DEMONSTRATIONS § {'role': 'user', 'content': 'Sky?'} § add a column conversation_id
            DEMONSTRATIONS § {'question': 'Sky?', 'answer': ['Blue.', 'blue']} § found a list of 2 texts, expected one answer
            DEMONSTRATIONS § {'id': 1, 'fields': {'prompt': 'Sky?'}, 'responses': {}} § Argilla
            """)
    void ambiguousColumnsAreNamedWithTheWayOut(DataKind kind, String row, String expected) {
        assertThatThrownBy(() -> read(kind, row)).isInstanceOf(DataException.class).hasMessageContaining(expected);
    }
}
