package dev.hone.serve.annotate;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.runtime.Recorder;
import dev.hone.text.Message;
import dev.hone.text.annotation.AnnotationFolder;
import dev.hone.text.annotation.Item;
import dev.hone.text.annotation.Judgement;
import dev.hone.text.data.DataKind;
import dev.hone.text.data.Dataset;
import dev.hone.text.data.Feedback;
import dev.hone.text.data.Label;
import dev.hone.text.data.Passage;
import dev.hone.text.data.ReadOptions;
import dev.hone.text.data.Sample;
import dev.hone.text.data.file.JsonText;
import dev.hone.text.data.guess.DatasetReader;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A table, annotations and recorders give the same rows for the same judgements, in any order. */
@Tag("slow")
class FeedbackSourcesTest {
    @TempDir
    Path folder;

    /** One person's ratings of some answers to a prompt. */
    private record Rated(String prompt, List<String> answers, List<Double> values) {
        Item item() { return Item.of(List.of(Message.user(prompt)), answers, ""); }
    }

    private static List<Rated> draw(Random random, int answers, int lowest, int highest) {
        return Stream.generate(() -> new Rated("q" + random.nextInt(5),
                random.ints(0, 5).distinct().limit(answers).mapToObj(i -> "a" + i).toList(),
                random.ints(answers, lowest, highest + 1).asDoubleStream().boxed().toList())).limit(30).toList();
    }

    private static List<Rated> shuffled(List<Rated> all, Random random) {
        List<Rated> copy = new ArrayList<>(all);
        Collections.shuffle(copy, random);
        return copy;
    }

    private Path table(List<Rated> all) throws IOException {
        Stream<String> rows = all.stream().flatMap(each -> IntStream.range(0, each.answers.size())
                .mapToObj(i -> each.prompt + "," + each.answers.get(i) + "," + each.values.get(i)));
        return Files.write(folder.resolve("table.csv"),
                Stream.concat(Stream.of("prompt,response,rating"), rows).toList());
    }

    private Path annotations(List<Rated> all, String task) throws IOException {
        Path data = Files.writeString(folder.resolve("data.csv"), "prompt,response\nopen,unrated");
        Path out = Files.createDirectory(folder.resolve("annotations"));
        Files.write(new AnnotationFolder(out).records(),
                all.stream().map(each -> JsonText.MAPPER.writeValueAsString(each.item().json())).distinct().toList());
        Files.write(new AnnotationFolder(out).judgements(), all.stream()
                .map(each -> new Judgement(Recorder.newId(), each.item().id(), Recorder.newId(), Instant.EPOCH,
                        Judgement.State.DONE, List.of(), false, "", each.values, 1).json(task, "", List.of()))
                .map(JsonText.MAPPER::writeValueAsString).toList());
        AnnotationServer.start(data, out, 0, Map.of("task", task), Optional.empty()).close();
        return out;
    }

    /** Two instances of a service share the requests. */
    private Path recorders(List<Rated> all, Random random) {
        Path parent = folder.resolve("feedback");
        try (Recorder one = Recorder.open(parent.resolve("one")); Recorder two = Recorder.open(parent.resolve("two"))) {
            for (Rated each : all) {
                Recorder recorder = random.nextBoolean() ? one : two;
                for (int i = 0; i < each.answers.size(); i++) {
                    recorder.rate(recorder.record("m", each.prompt, each.answers.get(i)), each.values.get(i));
                }
            }
        }
        return parent;
    }

    private static Dataset read(Path source, DataKind kind) {
        return DatasetReader.read(List.of(source.toString()), ReadOptions.defaults().withKind(kind));
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6})
    void thumbs(long seed) throws IOException {
        Random random = new Random(seed);
        List<Rated> all = draw(random, 2, 0, 1);
        Map<List<String>, Double> leads = new HashMap<>();
        all.forEach(each -> IntStream.range(0, 2)
                .forEach(i -> leads.merge(List.of(each.prompt, each.answers.get(i)), each.values.get(i) - 0.5,
                        Double::sum)));
        List<Sample> majority = leads.entrySet().stream().filter(lead -> lead.getValue() != 0)
                .map(lead -> Sample.labelled(Passage.user(lead.getKey().getFirst()),
                        Passage.assistant(lead.getKey().getLast()), Label.DESIRABLE, lead.getValue() > 0 ? 1 : 0))
                .toList();
        Feedback.Choice choice = Feedback.choose(majority, Optional.empty());
        Path recorded = recorders(shuffled(all, random), random);
        for (Path source : List.of(table(all), recorded,
                annotations(shuffled(all, random), "yes_no").resolve("labels.jsonl"))) {
            assertThat(read(source, DataKind.JUDGED).samples()).containsExactlyInAnyOrderElementsOf(majority);
            assertThat(read(source, DataKind.PREFERENCES).samples())
                    .containsExactlyInAnyOrderElementsOf(choice.pairs());
        }
        assertThat(read(recorded, DataKind.DEMONSTRATIONS).samples())
                .containsExactlyInAnyOrderElementsOf(choice.preferred());
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void stars(long seed) throws IOException {
        Random random = new Random(seed);
        List<Rated> all = draw(random, 1, 1, 5);
        Path annotated = annotations(shuffled(all, random), "scale").resolve("scores.jsonl");
        for (DataKind kind : List.of(DataKind.GRADED, DataKind.PREFERENCES)) {
            assertThat(read(annotated, kind).samples())
                    .containsExactlyInAnyOrderElementsOf(read(table(all), kind).samples());
        }
    }

    @Test
    void aRecorderAccountsForItsFeedback() {
        try (Recorder recorder = Recorder.open(folder, text -> text.replaceAll("\\S+@\\S+", "[email]"))) {
            for (int i = 0; i < 10; i++) { recorder.rate(recorder.record("m", "Free?", "Always."), i == 0); }
            recorder.correct(recorder.record("m", "Who?", "Nobody."), "Ask help@shop.example");
            recorder.rate(recorder.record("m", "Where?", "At shop@shop.example"), true);
            recorder.rate(recorder.record("", "m", List.of(Message.user("Why?")), "Beca", true), true);
        }
        Dataset rows = read(folder, DataKind.DEMONSTRATIONS);
        assertThat(rows.samples()).map(row -> row.answers().getFirst().text()).containsExactly("Ask [email]",
                "At [email]");
        assertThat(rows.mapping().feedback()).contains("14 judgements read, 9 combined with an earlier one, 12 unused;"
                + " 1 answer with contradictory judgements, 2 changed by the redactor");
        assertThat(rows.mapping().warnings()).singleElement().asString()
                .contains("the redactor changed 2 good answers");
    }
}
