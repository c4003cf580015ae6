package dev.hone.train.distillation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import module java.base;
import dev.hone.model.backbone.Decoder;
import dev.hone.model.backbone.ForwardOptions;
import dev.hone.model.hub.Models;
import dev.hone.tensor.TestDevice;
import dev.hone.text.encode.Example;
import dev.hone.text.encode.Packed;
import dev.hone.text.encode.TokenAlignment;
import dev.hone.text.encode.TokenMap;
import dev.hone.text.tokenizer.Vocabulary;
import dev.hone.train.data.Batch;
import dev.hone.train.loop.TokenStep;
import dev.hone.train.offline.ReferenceModel;
import org.junit.jupiter.params.provider.ValueSource;
import dev.hone.objective.AlignedInputs;
import dev.hone.objective.distillation.AlignedObjective.Joining;
import dev.hone.objective.distillation.Gold;
import dev.hone.tensor.DType;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import dev.hone.tensor.safetensors.Fixture;
import dev.hone.testkit.Golden;
import dev.hone.train.distillation.AlignedTeacher.CommonTokens;
import dev.hone.train.distillation.AlignedTeacher.Places;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.JsonNode;

/** Loss and gradient of TRL's ULDLoss, and whole runs of its GOLDTrainer. */
@Tag("golden")
class GoldGoldenTest {
    private static JsonNode json() { return Golden.json(Golden.path("distill", "uld.json")).get("cases"); }

    static Stream<String> cases() { return json().propertyNames().stream(); }

    @ParameterizedTest
    @MethodSource("cases")
    void equalsTheReference(String name) {
        JsonNode expected = json().get(name);
        JsonNode options = expected.get("options");
        try (Fixture golden = Fixture.open(Golden.path("distill", "uld.safetensors")); Scope scope = Scope.open()) {
            Tensor leaf = golden.get("student_logits").leaf();
            Side student = new Side(leaf.div(options.get("uld_student_temperature").asDouble()),
                    golden.ints("student_input_ids"), golden.ints("student_labels"),
                    golden.ints("student_byte_offsets"));
            Side teacher = new Side(golden.get("teacher_logits").div(options.get("uld_teacher_temperature").asDouble()),
                    golden.ints("teacher_input_ids"), golden.ints("teacher_labels"),
                    golden.ints("teacher_byte_offsets"));
            boolean bayesian = options.get("uld_token_merge_strategy").asString().equals("bayesian");
            int left = options.get("uld_skip_student_eos").asBoolean() ? 1 : 0;
            List<Tensor> students = new ArrayList<>();
            List<Tensor> teachers = new ArrayList<>();
            List<Double> weights = new ArrayList<>();
            int count = student.rows();
            for (int row = 0; row < count; row++) {
                List<Places[]> groups = options.get("use_extended_uld").asBoolean()
                        ? groups(student.ends(row, left), teacher.ends(row, left))
                        : IntStream.range(0, Math.min(student.ends(row, left).length, teacher.ends(row, left).length))
                                .mapToObj(i -> new Places[]{new Places(i, i + 1), new Places(i, i + 1)}).toList();
                students.add(student.merged(row, groups.stream().map(pair -> pair[0]).toList(), bayesian));
                teachers.add(teacher.merged(row, groups.stream().map(pair -> pair[1]).toList(), bayesian));
                groups.forEach(pair -> weights.add(1.0 / count / groups.size()));
            }
            CommonTokens common = new CommonTokens(golden.ints("common_student_ids"), golden.ints("common_teacher_ids"),
                    rest(golden.ints("common_student_ids"), (int) leaf.size(2)),
                    rest(golden.ints("common_teacher_ids"), (int) teacher.logits().size(2)), Set.of(),
                    Optional.empty());
            Gold gold = new Gold(options.get("uld_use_hybrid_loss").asBoolean(),
                    bayesian ? Gold.Merge.BAYESIAN : Gold.Merge.OBSERVED,
                    options.get("uld_distillation_weight").asDouble(),
                    options.get("uld_crossentropy_weight").asDouble(), options.get("beta").asDouble(),
                    number(options.get("uld_hybrid_matched_weight")),
                    number(options.get("uld_hybrid_unmatched_weight")), Gold.XToken.NONE, 0);
            Tensor loss = gold.compute(new AlignedInputs(Tensors.cat(students, 0), Tensors.cat(teachers, 0),
                    common.on(TestDevice.HERE), Tensors.of(weights).to(leaf.dtype()), likelihood(leaf, student)));
            double value = expected.get("loss").asDouble();
            assertThat(loss.item()).isCloseTo(value, within(1e-6 + 1e-5 * value));
            loss.backward();
            assertThat(leaf.grad().sub(golden.get(name + ".grad_student_logits")).abs().max().item()).isLessThan(2e-6);
        }
    }

    static Stream<String> xtokenCases() {
        return Golden.json(Golden.path("distill", "xtoken.json")).get("cases").propertyNames().stream();
    }

    /** Loss and gradient of TRL's XTokenLoss, whose map comes from a file. */
    @ParameterizedTest
    @MethodSource("xtokenCases")
    void tokensAreComparedByAMapOfBothVocabularies(String name) {
        JsonNode json = Golden.json(Golden.path("distill", "xtoken.json"));
        JsonNode expected = json.get("cases").get(name);
        Gold gold = new Gold(false, Gold.Merge.BAYESIAN, json.get("kl_weight").asDouble(),
                json.get("ce_scale").asDouble(), 0.5, Optional.empty(), Optional.empty(),
                Gold.XToken.valueOf(expected.get("xtoken_loss_type").asString().toUpperCase(Locale.ROOT)),
                expected.get("xtoken_uncommon_topk").asInt());
        int prompt = json.get("prompt").asInt();
        List<List<Places>> sides = List.of(new ArrayList<>(), new ArrayList<>());
        for (JsonNode stretch : json.get("stretches")) {
            for (int side = 0; side < 2; side++) {
                sides.get(side).add(new Places(stretch.get(side).get(0).asInt(), stretch.get(side).get(1).asInt()));
            }
        }
        try (Fixture golden = Fixture.open(Golden.path("distill", "xtoken.safetensors")); Scope scope = Scope.open()) {
            TokenMap map = map(golden.ints("indices"), golden.get("likelihoods"));
            CommonTokens none = new CommonTokens(new int[0], new int[0], new int[0], new int[0], Set.of(),
                    Optional.empty());
            CommonTokens common = gold.pairsByMap()
                    ? none.paired(map, (int) golden.get("student_logits").size(2),
                            (int) golden.get("teacher_logits").size(2))
                    : none.projected(map);
            Tensor leaf = golden.get("student_logits").leaf();
            Tensor student = said(leaf, prompt);
            Tensor teacher = said(golden.get("teacher_logits"), prompt);
            Tensor tokens = Tensors.indices(Arrays.stream(golden.ints("student_labels")).skip(prompt).toArray())
                    .unsqueeze(1);
            Tensor studentSide = common.projection()
                    .map(each -> each.of(AlignedTeacher.mean(student.exp(), sides.get(0))))
                    .orElseGet(() -> AlignedTeacher.joined(student, tokens, sides.get(0), gold.joining()));
            Tensor loss = gold.compute(new AlignedInputs(studentSide,
                    AlignedTeacher.joined(teacher, tokens, sides.get(1), gold.joining()), common.on(TestDevice.HERE),
                    Tensors.full(1.0 / sides.get(0).size(), DType.FLOAT32, sides.get(0).size()),
                    student.gather(1, tokens).mean()));
            assertThat(loss.item()).isCloseTo(expected.get("loss").asDouble(), within(1e-5));
            loss.backward();
            assertThat(leaf.grad().sub(golden.get(name + ".grad_student_logits")).abs().max().item()).isLessThan(1e-5);
        }
    }

    /** [R, V] log-probs of a single row's answer. */
    private static Tensor said(Tensor logits, int prompt) {
        return logits.select(0, 0).narrow(0, prompt - 1, logits.size(1) - prompt).logSoftmax(-1);
    }

    private static TokenMap map(int[] indices, Tensor likelihoods) {
        int best = (int) likelihoods.size(1);
        int[] from = IntStream.range(0, indices.length).map(i -> i / best).toArray();
        return new TokenMap(from, indices, likelihoods.toFloats());
    }

    @ParameterizedTest
    @ValueSource(strings = {"gold_uld", "gold_uld_hybrid"})
    void replaysStepByStep(String name) {
        Path run = Golden.path("distill", "runs").resolve(name);
        JsonNode options = Golden.json(run.resolve("golden.json")).get("options");
        Path studentFolder = Golden.path(options.get("student").asString());
        Path other = Golden.path(options.get("teacher").asString());
        Gold gold = new Gold(options.path("uld_use_hybrid_loss").asBoolean(false), Gold.Merge.OBSERVED, 1,
                options.path("uld_crossentropy_weight").asDouble(0), 0.5, Optional.empty(), Optional.empty(),
                Gold.XToken.NONE, 0);
        Map<IntBuffer, TokenAlignment> aligned = new HashMap<>();
        try (Decoder student = Models.decoder(studentFolder, DType.FLOAT32, TestDevice.HERE);
                ReferenceModel teacher = ReferenceModel.of(Models.decoder(other, DType.FLOAT32, TestDevice.HERE));
                Fixture batches = Fixture.open(run.resolve("batches.safetensors"))) {
            CommonTokens all = CommonTokens.of(Vocabulary.read(studentFolder), student.vocabulary(),
                    Vocabulary.read(other),
                    teacher.decoder().vocabulary());
            CommonTokens common = new CommonTokens(all.student(), all.teacher(), all.studentRest(), all.teacherRest(),
                    Set.of(), Optional.empty());
            AlignedTeacher beside = new AlignedTeacher(teacher, common, ids -> aligned.get(IntBuffer.wrap(ids)),
                    Joining.FIRST_LATE);
            DistillationGoldenTest.replay(name, student,
                    new TokenStep(student, new TeacherLoss<>(beside, gold), ForwardOptions.PLAIN), step -> {
                        List<Side> students = sides(batches, "step" + step + ".micro0.", "");
                        List<Side> teachers = sides(batches, "step" + step + ".micro0.", "teacher_");
                        List<Example> rows = new ArrayList<>();
                        for (int i = 0; i < students.size(); i++) {
                            rows.add(students.get(i).example());
                            aligned.put(IntBuffer.wrap(students.get(i).ids()),
                                    students.get(i).alignment(teachers.get(i)));
                        }
                        return new Batch(List.of(rows), 0, List.of(), Map.of());
                    });
        }
    }

    /** One row each, without what fills it up. */
    private static List<Side> sides(Fixture batches, String of, String model) {
        int[] ids = batches.ints(of + model + "input_ids");
        int[] mask = batches.ints(of + model + "attention_mask");
        int[] labels = batches.ints(of + model + "labels");
        int[] offsets = batches.ints(of + model + "byte_offsets");
        try (Scope scope = Scope.open()) {
            int width = (int) batches.get(of + model + "input_ids").size(1);
            return IntStream.range(0, ids.length / width).mapToObj(row -> {
                int[] kept = IntStream.range(row * width, (row + 1) * width).filter(i -> mask[i] != 0).toArray();
                return new Side(Tensors.zeros(DType.FLOAT32, TestDevice.HERE, 1),
                        IntStream.of(kept).map(i -> ids[i]).toArray(),
                        IntStream.of(kept).map(i -> labels[i]).toArray(),
                        IntStream.of(kept).flatMap(i -> IntStream.of(offsets[2 * i], offsets[2 * i + 1])).toArray());
            }).toList();
        }
    }

    /** Mean log-prob of the labels. */
    private static Tensor likelihood(Tensor logits, Side side) {
        int[] read = IntStream.range(0, side.labels().length).filter(i -> side.labels()[i] >= 0).toArray();
        return logits.view(-1, logits.size(2)).indexSelect(0, Tensors.indices(IntStream.of(read).map(i -> i - 1)
                .toArray())).logSoftmax(-1)
                .gather(1, Tensors.indices(IntStream.of(read).map(i -> side.ids()[i]).toArray()).unsqueeze(1)).mean();
    }

    private static Optional<Double> number(JsonNode node) {
        return node.isNull() ? Optional.empty() : Optional.of(node.asDouble());
    }

    private static int[] rest(int[] common, int size) {
        return IntStream.range(0, size).filter(id -> IntStream.of(common).noneMatch(each -> each == id)).toArray();
    }

    /** Stretches between the places where both cut, as TRL has it: what is left behind the last one is one, too. */
    private static List<Places[]> groups(int[] student, int[] teacher) {
        List<Places[]> groups = new ArrayList<>();
        int s = 0;
        int t = 0;
        for (int i = 0, j = 0; i < student.length && j < teacher.length;) {
            if (student[i] == teacher[j]) {
                groups.add(new Places[]{new Places(s, ++i), new Places(t, ++j)});
                s = i;
                t = j;
            } else if (student[i] < teacher[j]) {
                i++;
            } else {
                j++;
            }
        }
        if (s < student.length && t < teacher.length) {
            groups.add(new Places[]{new Places(s, student.length), new Places(t, teacher.length)});
        }
        return groups;
    }

    /** One model's logits [B, T, V] of its own tokens. */
    private record Side(Tensor logits, int[] ids, int[] labels, int[] offsets) {
        int rows() { return (int) logits.size(0); }

        private int width() { return (int) logits.size(1); }

        int start(int row) {
            return IntStream.range(0, width()).filter(i -> labels[row * width() + i] >= 0).findFirst().orElseThrow();
        }

        /** Where the answer's tokens end, without the last ones. */
        int[] ends(int row, int left) {
            int[] all = IntStream.range(row * width(), (row + 1) * width()).filter(i -> labels[i] >= 0)
                    .map(i -> offsets[2 * i + 1]).toArray();
            return java.util.Arrays.copyOf(all, all.length - left);
        }

        /** Of a single row. */
        Example example() {
            float[] weight = new float[ids.length];
            for (int i = 0; i < weight.length; i++) { weight[i] = labels[i] >= 0 ? 1 : 0; }
            return new Example(new Packed(ids, new int[]{0, ids.length}, weight));
        }

        private int answer() {
            return IntStream.range(0, ids.length).filter(i -> labels[i] >= 0).findFirst().orElseThrow();
        }

        private int[] answered() {
            int[] all = IntStream.range(0, ids.length).filter(i -> labels[i] >= 0).map(i -> offsets[2 * i + 1])
                    .toArray();
            return java.util.Arrays.copyOf(all, all.length - 1);
        }

        TokenAlignment alignment(Side teacher) {
            int studentStart = answer();
            int other = teacher.answer();
            return new TokenAlignment(teacher.ids(), groups(answered(), teacher.answered()).stream()
                    .map(pair -> new TokenAlignment.Span(studentStart + pair[0].from(), studentStart + pair[0].to(),
                            other + pair[1].from(), other + pair[1].to()))
                    .toList());
        }

        Tensor merged(int row, List<Places> groups, boolean bayesian) {
            int start = start(row);
            int count = groups.getLast().to();
            Tensor targets = Tensors
                    .indices(IntStream.range(0, count).map(i -> ids[row * width() + start + i]).toArray());
            Tensor rowLogits = logits.select(0, row);
            return AlignedTeacher.joined(rowLogits.narrow(0, bayesian ? start - 1 : start, count).logSoftmax(-1),
                    targets,
                    groups, bayesian ? Joining.LAST : Joining.FIRST_LATE);
        }
    }
}
