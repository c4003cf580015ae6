package dev.hone.nullgpu;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_DOUBLE;
import static java.lang.foreign.ValueLayout.JAVA_INT;

import module java.base;
import dev.hone.model.TokenBatch;
import dev.hone.model.adapter.Adapter;
import dev.hone.model.adapter.LoraSpec;
import dev.hone.model.backbone.Decoder;
import dev.hone.model.backbone.TokenHead;
import dev.hone.model.layer.Quantisation;
import dev.hone.rollout.GenerationConfig;
import dev.hone.rollout.GenerationListener;
import dev.hone.rollout.PromptTokens;
import dev.hone.rollout.RolloutEngine;
import dev.hone.rollout.StoppingCriteria;
import dev.hone.rollout.sampling.Sampling;
import dev.hone.tensor.CudaModule;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.Engine;
import dev.hone.tensor.Gpu;
import dev.hone.tensor.Machine;
import dev.hone.tensor.RandomKey;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import dev.hone.tensor.TokenStatistic;
import dev.hone.tensor.autograd.Tape;
import dev.hone.text.encode.Example;
import dev.hone.text.encode.Packed;

/**
 * The jobs that {@code count.sh} counts. Training is forward and backward without the optimizer, counted with one and
 * two layers and scaled to all. Generation runs in full.
 */
final class Traffic {
    private static final Device GPU = Device.cuda(0);
    /** The parts of counting.cpp. Each has launches, bytes and seconds. */
    private static final List<String> PARTS = List.of("products", "attention", "Hone's kernels", "other ops");
    private static final int FIGURES = 3;
    private static final double BYTES_PER_SECOND = 2.8e12;
    private static final int LAZY_AND_GLOBAL = 0x101;
    private static final int PROMPT = 256;
    private static final int COMPLETION = 1024;
    /** The range of uneven completions. */
    private static final int SHORTEST = 100;
    private static final int LONGEST = 4000;
    private static final int GROUP = 8;
    private static final int GROUPS = 64;

    private final MemorySegment totals;
    private final Path folder;

    private Traffic(SymbolLookup counter, Path folder) {
        this.totals = counter.findOrThrow("counting_totals").reinterpret((long) Double.BYTES * FIGURES * PARTS.size());
        this.folder = folder;
    }

    /** @param arguments the library of counting.cpp, and an empty folder */
    public static void main(String[] arguments) throws Throwable {
        Engine.start();
        Linker linker = Linker.nativeLinker();
        // a global library replaces the runtime's functions for graphs
        linker.downcallHandle(linker.defaultLookup().findOrThrow("dlopen"),
                FunctionDescriptor.of(ADDRESS, ADDRESS, JAVA_INT))
                .invoke(Arena.global().allocateFrom(arguments[0]), LAZY_AND_GLOBAL);
        SymbolLookup counter = SymbolLookup.libraryLookup(arguments[0], Arena.global());
        linker.downcallHandle(counter.findOrThrow("counting_start"), FunctionDescriptor.ofVoid()).invoke();
        Traffic traffic = new Traffic(counter, Path.of(arguments[1]));
        if (Engine.class.getResource("kernels.cu") == null) { // a build from before the kernels
            traffic.jobs();
            return;
        }
        MethodHandle kernel = linker.downcallHandle(counter.findOrThrow("counting_kernel"),
                FunctionDescriptor.ofVoid(ADDRESS, ADDRESS));
        ScopedValue.where(CudaModule.TRIED, (name, _, structure) -> {
            try (Arena arena = Arena.ofConfined()) {
                kernel.invoke(arena.allocateFrom(name), structure);
            } catch (Throwable e) {
                throw new IllegalStateException(e);
            }
        }).run(traffic::jobs);
    }

    private void jobs() {
        print("LoRA", scaled(36, 1, layers -> sft(layers, Quantisation.NONE, true)));
        print("QLoRA", scaled(36, 1, layers -> sft(layers, Quantisation.NF4, true)));
        print("full SFT", scaled(36, 1, layers -> sft(layers, Quantisation.NONE, false)));
        print("GRPO, training", scaled(28, GROUPS, layers -> group(layers, COMPLETION, COMPLETION)));
        generation("GRPO, generation", COMPLETION, COMPLETION);
        print("uneven, training", scaled(28, GROUPS, layers -> group(layers, SHORTEST, LONGEST)));
        generation("uneven, generation", SHORTEST, LONGEST);
    }

    /** Qwen3-8B has the width 4,096, and Qwen3-1.7B has 2,048. */
    private Decoder qwen3(int width, int layers, Quantisation quantisation) {
        try {
            SparseModel shape = new SparseModel("qwen3", 151_936, width, 3 * width, layers, width / 128, 8);
            return Decoder.load(shape.writeWeights(Files.createTempDirectory(folder, "model"), false), DType.BFLOAT16,
                    GPU, quantisation);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private double[] count(Runnable job) {
        totals.fill((byte) 0);
        try (Scope scope = Scope.open()) {
            job.run();
        }
        return totals.toArray(JAVA_DOUBLE);
    }

    private static double[] scaled(int layers, int repeats, IntFunction<double[]> job) {
        double[] one = job.apply(1);
        double[] two = job.apply(2);
        return IntStream.range(0, one.length).mapToDouble(i -> repeats * (one[i] + (layers - 1) * (two[i] - one[i])))
                .toArray();
    }

    /** Eight rows of 2,048 tokens in three micro-batches. */
    private double[] sft(int layers, Quantisation quantisation, boolean lora) {
        try (Decoder model = qwen3(4096, layers, quantisation);
                Adapter _ = lora ? Adapter.fresh(model, LoraSpec.allLinear(16, 32).withDropout(0.05), "", 1) : null) {
            return count(() -> IntStream.of(3, 3, 2).forEach(rows -> microbatch(model, rows, 2048)));
        }
    }

    private static void microbatch(Decoder model, int count, int length) {
        float[] weights = new float[count * length];
        Arrays.fill(weights, 1);
        int[] starts = IntStream.rangeClosed(0, count).map(row -> row * length).toArray();
        TokenBatch rows = TokenBatch.of(new Packed(new int[weights.length], starts, weights), model.vocabulary(), GPU);
        Tape tape = Tape.training(RandomKey.of(1));
        model.head().sweep(tape, model.hidden(tape, rows), rows, (scores, _) -> {
            Tensor zeros = Tensors.zerosLike(scores.readings().logProbs());
            return scores.gradient(zeros, zeros);
        });
        tape.run();
    }

    /** The completions of one prompt, with all weights in training. Their lengths are evenly spaced. */
    private double[] group(int layers, int shortest, int longest) {
        List<int[]> completions = IntStream.range(0, GROUP)
                .mapToObj(i -> tokens(i + 1, shortest + (longest - shortest) * i / (GROUP - 1))).toList();
        try (Decoder model = qwen3(2048, layers, Quantisation.NONE)) {
            Runnable pass = () -> {
                TokenBatch rows = TokenBatch.of(Example.of(tokens(0, PROMPT), completions).packed(), model.vocabulary(),
                        GPU);
                Tape tape = Tape.gradients();
                Tensor logProbs = model.head().readings(tape, model.hidden(tape, rows), rows,
                        new TokenHead.Reading(1, false).only(Set.of(TokenStatistic.ENTROPY))).logProbs();
                tape.backward(logProbs, Tensors.zerosLike(logProbs));
            };
            count(pass); // later passes add to existing gradients
            count(pass);
            return count(pass);
        }
    }

    private static int[] tokens(int seed, int count) { return new Random(seed).ints(count, 0, 100_000).toArray(); }

    /** The lengths are drawn between two limits. Master weights and Adam's moments take their memory meanwhile. */
    private void generation(String job, int shortest, int longest) {
        try (Decoder model = qwen3(2048, 28, Quantisation.NONE); Scope scope = Scope.open()) {
            Tensors.empty(DType.FLOAT32, GPU, 3, 1_720_000_000);
            List<PromptTokens> prompts = PromptTokens
                    .of(IntStream.range(0, GROUPS).mapToObj(seed -> tokens(seed, PROMPT)).toList());
            CacheUse cache = new CacheUse(model);
            double[] counts = count(() -> new RolloutEngine(model).generate(prompts,
                    new GenerationConfig(longest, GROUP, Sampling.of(1, 1), StoppingCriteria.NEVER)
                            .withShortestLimit(shortest),
                    cache));
            int attention = FIGURES * PARTS.indexOf("attention");
            counts[attention + 1] += cache.read;
            counts[attention + 2] += cache.read / BYTES_PER_SECOND;
            print(job, counts);
            System.out.printf(Locale.ROOT, "  %,d decode steps; %.0f %% of the cache is wasted%n", cache.steps,
                    100 * (1 - cache.read / cache.reserved));
        }
    }

    /** Sums over the decode steps the bytes of the cache that hold tokens, and those that generation has reserved. */
    private static final class CacheUse implements GenerationListener {
        private final Decoder model;
        private final long before = Machine.memory(GPU) - Machine.memoryAvailable(GPU);
        private final int[] lengths = new int[GROUPS * GROUP];
        /** The rows that have a token in the current step. */
        private final BitSet served = new BitSet();
        private double read;
        private double reserved;
        private long steps;

        CacheUse(Decoder model) { this.model = model; }

        @Override public void onToken(int prompt, int sample, int token) {
            int row = prompt * GROUP + sample;
            if (lengths[row]++ == 0) { return; } // the pass over the prompt gives the first token
            if (served.get(row) || steps == 0) {
                served.clear();
                steps++;
                reserved += Gpu.memoryReserved(GPU) - before;
            }
            served.set(row);
            read += model.cachedPerToken() * model.dtype().bytes() * (PROMPT + lengths[row] - 1);
        }
    }

    private static void print(String job, double[] counts) {
        double[] sums = new double[FIGURES];
        for (int i = 0; i < counts.length; i++) { sums[i % FIGURES] += counts[i]; }
        line(job, sums, 0);
        for (int part = 0; part < PARTS.size(); part++) { line("  " + PARTS.get(part), counts, FIGURES * part); }
    }

    private static void line(String name, double[] figures, int first) {
        System.out.printf(Locale.ROOT, "%-18s %,10.0f launches %,8.0f GB %7.2f s estimated%n", name, figures[first],
                figures[first + 1] / 1e9, figures[first + 2]);
    }
}
