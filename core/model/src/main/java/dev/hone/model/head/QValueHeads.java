package dev.hone.model.head;

import module java.base;
import dev.hone.model.HubFolder;
import dev.hone.model.ModelException;
import dev.hone.model.TokenBatch;
import dev.hone.model.backbone.Decoder;
import dev.hone.model.family.HeadPlan;
import dev.hone.model.layer.CheckpointSource;
import dev.hone.model.layer.ParameterSource;
import dev.hone.tensor.DType;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.autograd.Parameter;
import dev.hone.tensor.autograd.Tape;
import dev.hone.tensor.safetensors.SafetensorsWriter;

/**
 * ILQL's heads on the policy's hidden states (implicit language Q-learning, arXiv 2206.11871 §4): one V head, one or
 * two Q heads, and a slowly updated target copy of each Q head. The weights are float32, because bf16 would round the
 * small target updates away. They are saved next to the policy's weights with trlX's tensor names.
 *
 * @param value the V head
 * @param heads the trained Q heads
 * @param targets the target copies, which are frozen
 */
public record QValueHeads(ScalarHead value, List<QHead> heads, List<QHead> targets) implements AutoCloseable {
    /** The file name in a model folder. */
    public static final String FILE = "ilql_heads.safetensors";
    private static final String Q = "q_heads.";
    private static final String TARGET = "target_q_heads.";

    public QValueHeads {
        heads = List.copyOf(heads);
        targets = List.copyOf(targets);
        targets.stream().flatMap(QHead::parameters).forEach(parameter -> parameter.trainable(false));
    }

    /**
     * Creates new heads. The target copies are identical to the Q heads.
     *
     * @param count number of Q heads, at least 1
     */
    public static QValueHeads fresh(Decoder policy, int count, long seed) {
        QValueHeads made = make(policy, count, count,
                ParameterSource.random(seed, policy.dtype().wide(), policy.device()));
        made.follow(1);
        return made;
    }

    /**
     * @param learning number of trained Q heads
     * @param slow number of target copies
     */
    private static QValueHeads make(Decoder policy, int learning, int slow, ParameterSource source) {
        double deviation = 1 / Math.sqrt(3.0 * policy.width()); // as in PyTorch's default initialisation
        return new QValueHeads(ScalarHead.make(HeadPlan.STATE_VALUE, policy.width(), 1, source, deviation),
                heads(Q, policy, learning, source), heads(TARGET, policy, slow, source));
    }

    private static List<QHead> heads(String prefix, Decoder policy, int count, ParameterSource source) {
        return IntStream.range(0, count)
                .mapToObj(i -> QHead.make(prefix + i, policy.width(), policy.vocabulary(), source)).toList();
    }

    public static boolean areIn(Path folder) { return Files.isRegularFile(folder.resolve(FILE)); }

    /** @throws ModelException if the folder has no heads, or if they do not fit the policy */
    public static QValueHeads load(Path folder, Decoder policy) { return load(folder, policy, true); }

    /** Like {@link #load}, but without the trained Q heads. {@link #advantages} only needs the target copies. */
    public static QValueHeads forWriting(Path folder, Decoder policy) { return load(folder, policy, false); }

    private static QValueHeads load(Path folder, Decoder policy, boolean learning) {
        if (!areIn(folder)) {
            throw new ModelException("no " + FILE + " in " + folder + ": expected the folder of a model that hone ilql"
                    + " trained, with Q and V heads next to its weights");
        }
        try (CheckpointSource source = CheckpointSource.ofFile(folder.resolve(FILE),
                learning ? List.of() : List.of(Q), policy.dtype().wide(), policy.device())) {
            int count = 1; // if the file has no heads, the error message names the first one
            while (source.shape(TARGET + count + ".0.weight").isPresent()) { count++; }
            QValueHeads loaded = make(policy, learning ? count : 0, count, source);
            source.finish();
            return loaded;
        }
    }

    /** Writes the heads into a folder, with the value that {@code weights} returns for each parameter. */
    public void save(Path folder, Function<Parameter, Tensor> weights) {
        HubFolder.create(folder);
        SafetensorsWriter.write(folder.resolve(FILE), parameters().map(parameter -> HubFolder.entry(
                parameter.name(), DType.FLOAT32, parameter.value().shape(), () -> weights.apply(parameter))).toList(),
                SafetensorsWriter.PYTORCH);
    }

    /** V of the state after every token, [T, 1] float32, from hidden states [T, D]. */
    public Tensor values(Tape tape, Tensor hidden) { return value.scores(tape, hidden); }

    /** The minimum of the target Qs for every token that carries loss, [P]. Not differentiable. */
    public Tensor targets(Tensor hidden, TokenBatch rows) {
        return Scope.tidy(() -> least(head -> head.readings(Tape.inference(), hidden, rows).values()));
    }

    /** The advantage of each possible next token, target Q − V, for a few hidden states: [R, D] to [R, V]. */
    public Tensor advantages(Tensor hidden) {
        return Scope.tidy(() -> least(head -> head.scores(hidden)).sub(values(Tape.inference(), hidden)));
    }

    private Tensor least(Function<QHead, Tensor> output) {
        return targets.stream().map(output).reduce(Tensor::minimum).orElseThrow();
    }

    /** Updates the target copies: α·Q + (1−α)·copy, with α in (0, 1]. */
    public void follow(double alpha) {
        List<Parameter> leaders = heads.stream().flatMap(QHead::parameters).toList();
        List<Parameter> followers = followers();
        for (int i = 0; i < leaders.size(); i++) {
            try (Scope scope = Scope.open()) {
                Tensor copy = followers.get(i).value();
                copy.mulInPlace(1 - alpha);
                copy.addInPlace(leaders.get(i).value(), alpha);
            }
        }
    }

    /** The parameters of the target copies, which are frozen. */
    public List<Parameter> followers() { return targets.stream().flatMap(QHead::parameters).toList(); }

    /** All parameters in the order V head, Q heads, target copies. */
    public Stream<Parameter> parameters() {
        return Stream.of(value.parameters(), heads.stream().flatMap(QHead::parameters), followers().stream())
                .flatMap(stream -> stream);
    }

    @Override public void close() { parameters().forEach(Parameter::close); }
}
