package dev.hone.train.distillation;

import module java.base;
import dev.hone.model.TokenBatch;
import dev.hone.model.backbone.Decoder;
import dev.hone.model.backbone.ForwardOptions;
import dev.hone.objective.AlignedInputs;
import dev.hone.objective.LossDivisors;
import dev.hone.objective.distillation.AlignedObjective.Joining;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import dev.hone.tensor.autograd.Tape;
import dev.hone.text.encode.Encoded;
import dev.hone.text.encode.Example;
import dev.hone.text.encode.Packed;
import dev.hone.text.encode.Packer;
import dev.hone.text.encode.TokenAlignment;
import dev.hone.text.encode.TokenMap;
import dev.hone.text.tokenizer.Vocabulary;
import dev.hone.train.offline.ReferenceModel;

/**
 * A teacher with another tokenizer, which reads the text of each row as different tokens. Student and teacher are
 * compared on spans of text that begin and end at a token boundary of both.
 *
 * @param alignment aligns a row's tokens with the teacher's
 * @param joining combines the probabilities of a span with several tokens
 */
record AlignedTeacher(ReferenceModel model, CommonTokens common, Function<int[], TokenAlignment> alignment,
        Joining joining) implements Teacher<AlignedInputs> {
    /** Minimum weight in the token map at which two tokens count as the same one, as in TRL. */
    private static final double PAIRED = 0.6;

    /**
     * A span of text, with its positions among the trained tokens.
     *
     * @param student positions of the student
     * @param other positions of the teacher
     * @param weight share in the loss of the step
     */
    private record Stretch(Places student, Places other, double weight) {}

    /** @param to exclusive */
    record Places(int from, int to) {}

    /** Whether to compare the scores at each token instead of the scores that predict it. */
    private boolean late() { return joining == Joining.FIRST_LATE; }

    /**
     * Whether all spans of a step have the same weight, as in X-Token. Otherwise all rows have the same weight, as in
     * ULD.
     */
    private boolean weighsStretchesAlike() { return joining == Joining.MEAN || joining == Joining.MAPPED_MEAN; }

    @Override public OptionalLong compared(List<Example> rows) {
        return weighsStretchesAlike()
                ? OptionalLong.of(Math.max(1, rows.stream()
                        .mapToLong(row -> spans(row, alignment.apply(row.packed().ids())).size()).sum()))
                : OptionalLong.empty();
    }

    @Override public Opinion<AlignedInputs> read(List<Example> microbatch, TokenBatch rows, LossDivisors step) {
        Decoder decoder = model.decoder();
        List<Stretch> stretches = new ArrayList<>();
        List<Encoded> others = new ArrayList<>();
        List<int[]> tokens = new ArrayList<>();
        List<int[]> otherTokens = new ArrayList<>();
        int first = 0;
        int otherFirst = 0;
        int shift = late() ? 1 : 0;
        for (Example row : microbatch) {
            TokenAlignment aligned = alignment.apply(row.packed().ids());
            List<TokenAlignment.Span> spans = spans(row, aligned);
            double share = 1 / ((weighsStretchesAlike() ? 1 : spans.size()) * step.rows());
            int[] places = places(row.packed(), first);
            float[] weight = new float[aligned.ids().length];
            for (TokenAlignment.Span span : spans) {
                int otherLast = otherFirst + span.otherTo() - span.otherFrom();
                Arrays.fill(weight, span.otherFrom() + shift, span.otherTo() + shift, 1);
                otherTokens.add(Arrays.copyOfRange(aligned.ids(), span.otherFrom(), span.otherTo()));
                int begin = places[span.from()] + shift;
                stretches.add(new Stretch(new Places(begin, begin + span.to() - span.from()),
                        new Places(otherFirst, otherLast), share));
                otherFirst = otherLast;
            }
            others.add(new Encoded(aligned.ids(), weight));
            tokens.add(IntStream.range(0, row.packed().tokens()).filter(i -> row.packed().weight()[i] != 0)
                    .map(i -> row.packed().ids()[i - shift]).toArray());
            first += row.packed().trained();
        }
        TokenBatch read = TokenBatch.rounded(Packer.batch(others), decoder.vocabulary(), decoder.device());
        Tensor hidden = model.reading(() -> decoder.hidden(Tape.inference(), read, ForwardOptions.PLAIN));
        return new AlignedOpinion(this, stretches, rows, read, hidden, common.on(decoder.device()),
                tokens(tokens, rows), tokens(otherTokens, read), step.tokens());
    }

    /** [R] tokens of the spans. Padding is never read. */
    private static Tensor tokens(List<int[]> parts, TokenBatch rows) {
        return TokenBatch.index(Arrays.copyOf(parts.stream().flatMapToInt(Arrays::stream).toArray(),
                Math.toIntExact(rows.predicted())), rows.weights().device());
    }

    /** The spans of a row that are compared. */
    private List<TokenAlignment.Span> spans(Example row, TokenAlignment aligned) {
        return aligned.spans().stream()
                .filter(span -> span.otherFrom() > 0 && learned(row.packed(), aligned, span)).toList();
    }

    /** Whether all tokens of a span are trained, represent text and have scores. */
    private boolean learned(Packed row, TokenAlignment aligned, TokenAlignment.Span span) {
        boolean followed = span.to() < row.tokens() && row.weight()[span.to()] != 0
                && span.otherTo() < aligned.ids().length;
        return span.from() > 0 && (!late() || followed) && IntStream.range(span.from(), span.to())
                .allMatch(i -> row.weight()[i] != 0 && !common.special().contains(row.ids()[i]));
    }

    /** [T] index of each token among the trained tokens. */
    private static int[] places(Packed row, int first) {
        int[] places = new int[row.tokens()];
        int next = first;
        for (int i = 0; i < places.length; i++) { places[i] = row.weight()[i] == 0 ? next : next++; }
        return places;
    }

    /**
     * [G, V] combined probabilities of each span.
     *
     * @param logProbs [R, V]
     * @param targets [R] the actual tokens
     * @param stretches positions of each span in {@code logProbs}
     */
    static Tensor joined(Tensor logProbs, Tensor targets, List<Places> stretches, Joining joining) {
        return switch (joining) {
            case LAST, FIRST_LATE -> chained(logProbs, targets, stretches, joining == Joining.FIRST_LATE);
            case MEAN, MAPPED_MEAN -> mean(logProbs, stretches).exp();
        };
    }

    /** [G, V] mean over the positions of each span. */
    static Tensor mean(Tensor perPlace, List<Places> stretches) {
        float[] shares = new float[Math.toIntExact(stretches.size() * perPlace.size(0))];
        for (int g = 0; g < stretches.size(); g++) {
            int row = g * Math.toIntExact(perPlace.size(0));
            Places stretch = stretches.get(g);
            Arrays.fill(shares, row + stretch.from(), row + stretch.to(), 1f / (stretch.to() - stretch.from()));
        }
        return Tensors.of(shares, stretches.size(), perPlace.size(0)).to(perPlace.device()).matmul(perPlace);
    }

    private static Tensor chained(Tensor logProbs, Tensor targets, List<Places> stretches, boolean late) {
        int shift = late ? 1 : 0;
        float[] before = new float[Math.toIntExact(stretches.size() * logProbs.size(0))];
        for (int g = 0; g < stretches.size(); g++) {
            int row = g * Math.toIntExact(logProbs.size(0)) + shift;
            Arrays.fill(before, row + stretches.get(g).from(), row + stretches.get(g).to() - 1, 1);
        }
        Tensor targetLogProbs = logProbs.gather(1, targets.unsqueeze(1));
        Tensor chain = Tensors.of(before, stretches.size(), logProbs.size(0)).to(logProbs.device())
                .matmul(targetLogProbs);
        int[] whole = stretches.stream().mapToInt(places -> late ? places.from() : places.to() - 1).toArray();
        return logProbs.indexSelect(0, TokenBatch.index(whole, logProbs.device())).add(chain).exp();
    }

    /** The probabilities of student and teacher for the spans of a micro-batch. */
    private record AlignedOpinion(AlignedTeacher teacher, List<Stretch> stretches, TokenBatch rows, TokenBatch read,
            Tensor hidden, AlignedInputs.Common common, Tensor tokens, Tensor otherTokens,
            double tokensInStep) implements Opinion<AlignedInputs> {
        /** Keeps each span in one chunk. */
        @Override public long together(long first, long most) {
            long end = first + most;
            return stretches.stream().map(Stretch::student).filter(places -> places.from() < end && places.to() > end)
                    .findFirst()
                    .map(cut -> cut.from() > first ? cut.from() - first : cut.to() - first).orElse(most);
        }

        @Override public AlignedInputs inputs(Tensor scores, long first) {
            List<Stretch> here = stretches.stream()
                    .filter(each -> each.student().from() >= first && each.student().to() <= first + scores.size(0))
                    .toList();
            int from = here.isEmpty() ? 0 : here.getFirst().other().from();
            int count = here.isEmpty() ? 0 : here.getLast().other().to() - from;
            ReferenceModel model = teacher.model();
            Tensor others = here.isEmpty()
                    ? Tensors.zeros(DType.FLOAT32, scores.device(), 0, model.decoder().vocabulary())
                    : model.reading(() -> model.decoder().head()
                            .logits(hidden.indexSelect(0, read.predictors().narrow(0, from, count))))
                            .to(DType.FLOAT32);
            Tensor weights = Tensors.of(here.stream().map(Stretch::weight).toList()).to(DType.FLOAT32);
            Tensor logProbs = scores.logSoftmax(-1);
            Tensor likelihoods = logProbs
                    .gather(1, rows.targets().narrow(0, first, scores.size(0)).unsqueeze(1)).squeeze(1)
                    .mul(rows.weights().narrow(0, first, scores.size(0)));
            Optional<Projection> map = teacher.common().projection();
            List<Places> studentPlaces = moved(here, Stretch::student, first);
            return new AlignedInputs(
                    map.map(each -> each.of(mean(logProbs.exp(), studentPlaces))).orElseGet(() -> joined(logProbs,
                            tokens.narrow(0, first, scores.size(0)), studentPlaces, teacher.joining())),
                    joined(map.map(each -> each.reached(others)).orElse(others).logSoftmax(-1),
                            otherTokens.narrow(0, from, count), moved(here, Stretch::other, from), teacher.joining()),
                    common, weights.to(scores.device()), likelihoods.sum().div(tokensInStep));
        }

        private static List<Places> moved(List<Stretch> stretches, Function<Stretch, Places> side, long by) {
            return stretches.stream().map(side)
                    .map(places -> new Places((int) (places.from() - by), (int) (places.to() - by))).toList();
        }
    }

    /**
     * The ids of tokens that two vocabularies share, and the ids of all others.
     *
     * @param special ids of the student's special tokens
     * @param projection maps the student's probabilities to the teacher's tokens
     */
    record CommonTokens(int[] student, int[] teacher, int[] studentRest, int[] teacherRest, Set<Integer> special,
            Optional<Projection> projection) {
        /**
         * A copy with the token pairs of a map.
         *
         * @param students size of the student's vocabulary
         * @param teachers size of the teacher's vocabulary
         */
        CommonTokens paired(TokenMap map, int students, int teachers) {
            int[][] pairs = map.pairs(PAIRED);
            return new CommonTokens(pairs[0], pairs[1], rest(pairs[0], students), rest(pairs[1], teachers), special,
                    Optional.empty());
        }

        CommonTokens projected(TokenMap map) {
            return new CommonTokens(student, teacher, studentRest, teacherRest, special,
                    Optional.of(Projection.of(map)));
        }

        /**
         * Compares the vocabularies of two tokenizers.
         *
         * @param students rows of the student's embedding, which can be more than its tokens
         * @param teachers rows of the teacher's embedding
         */
        static CommonTokens of(Vocabulary student, int students, Vocabulary teacher, int teachers) {
            Map<String, Integer> ids = new HashMap<>();
            for (int id = 0; id < Math.min(student.size(), students); id++) {
                int studentId = id;
                student.token(id).ifPresent(token -> ids.put(token, studentId));
            }
            int[] common = IntStream.range(0, Math.min(teacher.size(), teachers))
                    .filter(id -> teacher.token(id).filter(ids::containsKey).isPresent()).toArray();
            int[] studentIds = IntStream.of(common).map(id -> ids.get(teacher.token(id).orElseThrow())).toArray();
            return new CommonTokens(studentIds, common, rest(studentIds, students), rest(common, teachers),
                    IntStream.range(0, student.size()).filter(student::isSpecial).boxed()
                            .collect(Collectors.toUnmodifiableSet()),
                    Optional.empty());
        }

        private static int[] rest(int[] common, int size) {
            BitSet known = new BitSet(size);
            IntStream.of(common).forEach(known::set);
            return IntStream.range(0, size).filter(id -> !known.get(id)).toArray();
        }

        AlignedInputs.Common on(Device device) {
            return new AlignedInputs.Common(TokenBatch.index(student, device), TokenBatch.index(teacher, device),
                    TokenBatch.index(studentRest, device), TokenBatch.index(teacherRest, device));
        }
    }

    /**
     * Projects probabilities of the student's vocabulary to the teacher's.
     *
     * @param teachers [U] ids of the teacher's mapped tokens, ascending
     * @param from [E] the student's token id in each entry of the token map
     * @param to [E] index in {@code teachers} of each map entry
     * @param weight [E] weight of each map entry
     */
    record Projection(int[] teachers, int[] from, int[] to, float[] weight) {
        private static final double ABSENT = 1e-10;

        static Projection of(TokenMap map) {
            int[] teachers = IntStream.of(map.to()).sorted().distinct().toArray();
            return new Projection(teachers, map.from(),
                    IntStream.of(map.to()).map(id -> Arrays.binarySearch(teachers, id)).toArray(), map.weight());
        }

        /** [R, U] from [R, W]: the scores of the teacher's mapped tokens. */
        Tensor reached(Tensor scores) { return scores.indexSelect(1, TokenBatch.index(teachers, scores.device())); }

        /** [G, U] from [G, V]: the student's probabilities of the teacher's mapped tokens, with a sum of 1. */
        Tensor of(Tensor probabilities) {
            Device device = probabilities.device();
            Tensor shares = probabilities.indexSelect(1, TokenBatch.index(from, device))
                    .mul(Tensors.of(weight).to(device));
            Tensor given = Tensors.zeros(DType.FLOAT32, device, probabilities.size(0), teachers.length);
            given.indexAddInPlace(1, TokenBatch.index(to, device), shares);
            return given.div(given.sum(-1, true).add(ABSENT));
        }
    }
}
