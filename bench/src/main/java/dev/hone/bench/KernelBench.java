package dev.hone.bench;

import module java.base;
import dev.hone.tensor.DType;
import dev.hone.tensor.RandomKey;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.TokenStatistic;
import dev.hone.tensor.autograd.Ops;
import dev.hone.tensor.autograd.Parameter;
import dev.hone.tensor.autograd.Tape;
import dev.hone.tensor.kernel.AdamPart;
import dev.hone.tensor.kernel.Attention;
import dev.hone.tensor.kernel.AttentionShape;
import dev.hone.tensor.kernel.Kernels;
import dev.hone.tensor.kernel.Rotation;
import dev.hone.tensor.kernel.FusedCrossEntropy;
import java.lang.management.ManagementFactory;

/**
 * Compares each kernel of {@code tensor} with equivalent libtorch operations, for vectors of 128, 256 and 512 bits.
 * {@code KernelBench ROUNDS [fp32|bf16]} starts a JVM for each variant in turn and prints the median times in
 * milliseconds. The shapes are from a 135 M-parameter model with 2,048 tokens: hidden size 576, 9 heads, vocabulary
 * 49,152.
 */
public final class KernelBench {
    private static final Map<String, List<String>> VARIANTS = variants();
    private static final int ROWS = 2048;
    private static final int WIDTH = 576;
    private static final int HEADS = 9;
    private static final int HEAD = WIDTH / HEADS;
    private static final int SEQUENCE = 256;
    private static final int VOCABULARY = 49_152;
    private static final double SECONDS = 0.4;

    private final RandomKey random = RandomKey.of(1);
    private final DType dtype;

    private KernelBench(DType dtype) { this.dtype = dtype; }

    private static Map<String, List<String>> variants() {
        Map<String, List<String>> variants = new LinkedHashMap<>();
        variants.put("libtorch", List.of());
        for (int bits : new int[]{128, 256, 512}) {
            variants.put(bits + " bits",
                    List.of("--add-modules=jdk.incubator.vector", "-XX:MaxVectorSize=" + bits / Byte.SIZE));
        }
        return variants;
    }

    public static void main(String[] args) throws IOException, InterruptedException {
        String name = args.length > 1 ? args[1] : "fp32";
        DType dtype = name.equals("bf16") ? DType.BFLOAT16 : DType.FLOAT32;
        if (args[0].equals("measure")) {
            new KernelBench(dtype).measure();
            return;
        }
        Map<String, Map<String, List<Double>>> all = new LinkedHashMap<>();
        for (int round = 0; round < Integer.parseInt(args[0]); round++) {
            for (Map.Entry<String, List<String>> variant : VARIANTS.entrySet()) {
                measured(variant.getValue(), name).forEach((kernel, time) -> all
                        .computeIfAbsent(kernel, none -> new LinkedHashMap<>())
                        .computeIfAbsent(variant.getKey(), none -> new ArrayList<>()).add(time));
            }
        }
        System.out.println("| " + name + ", ms | " + String.join(" | ", VARIANTS.keySet()) + " |");
        System.out.println("|---|" + "---:|".repeat(VARIANTS.size()));
        all.forEach((kernel, times) -> System.out.println("| " + kernel + " | " + String.join(" | ", times.values()
                .stream().map(each -> String.format(Locale.ROOT, "%.2f", median(each))).toList()) + " |"));
    }

    private static double median(List<Double> times) {
        return times.stream().sorted().skip(times.size() / 2).findFirst().orElseThrow();
    }

    private static Map<String, Double> measured(List<String> options, String dtype) throws IOException,
            InterruptedException {
        List<String> jvmOptions = ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
                .filter(option -> !option.contains("incubator")).toList();
        List<String> command = Stream
                .of(List.of(ProcessHandle.current().info().command().orElse("java")), jvmOptions, options,
                        List.of("-cp", System.getProperty("java.class.path"), KernelBench.class.getName(), "measure",
                                dtype))
                .flatMap(List::stream).toList();
        Process process = new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.DISCARD).start();
        Map<String, Double> times = new LinkedHashMap<>();
        for (String line : new String(process.getInputStream().readAllBytes()).lines().toList()) {
            String[] parts = line.split("\t");
            times.put(parts[0], Double.valueOf(parts[1]));
        }
        if (process.waitFor() != 0) { throw new IllegalStateException("failed: " + String.join(" ", command)); }
        return times;
    }

    private void measure() {
        try (Scope all = Scope.open(); Parameter weight = new Parameter("w", Scope.release(normal(WIDTH)))) {
            Tensor rows = normal(ROWS, WIDTH);
            time("RMS norm, both ways", () -> bothWays(rows, (tape, x) -> Ops.rmsNorm(tape, x, weight, 1e-5)));
            Tensor gateUp = normal(ROWS, 2 * 1536);
            time("SwiGLU, both ways", () -> bothWays(gateUp, Ops::swiglu));
            Tensor angles = random.uniform(0, 3, DType.FLOAT32, BenchDevice.HERE, ROWS, HEAD / 2);
            AttentionShape shape = new AttentionShape(HEADS, HEADS, HEAD, List.of(0));
            int[] starts = IntStream.rangeClosed(0, ROWS / SEQUENCE).map(n -> n * SEQUENCE).toArray();
            int[] nobody = IntStream.generate(() -> -1).limit(starts.length - 1L).toArray();
            Attention attention = Kernels.of(BenchDevice.HERE)
                    .attention(new Attention.Plan(shape, dtype, starts, nobody,
                            new int[nobody.length], 0, true, 0, Optional.of(new Rotation(angles, angles, false)),
                            Optional.empty()));
            Tensor qkv = normal(ROWS, 3L * HEADS * HEAD);
            Tensor byHeads = normal(ROWS, (long) HEADS * HEAD);
            Attention.Call call = new Attention.Call(0, 0, Optional.empty(), true);
            time("causal attention, both ways", () -> {
                var unused = attention.attend(qkv, call).gradient().apply(byHeads);
            });
            Tensor logits = normal(ROWS / 8, VOCABULARY);
            Tensor targets = random.uniform(0, VOCABULARY, DType.FLOAT32, BenchDevice.HERE, ROWS / 8).to(DType.INT64);
            Tensor ones = random.uniform(1, 1.1, DType.FLOAT32, BenchDevice.HERE, ROWS / 8);
            time("log-probs of 256 tokens, both ways",
                    () -> new FusedCrossEntropy(logits, targets, TokenStatistic.ALL).gradient(ones, ones));
            optimizer();
        }
    }

    private void optimizer() {
        Tensor gradient = normal(VOCABULARY, WIDTH);
        List<Tensor> state = Stream
                .generate(() -> random.uniform(0, 1, DType.FLOAT32, BenchDevice.HERE, VOCABULARY, WIDTH))
                .limit(3).toList();
        AdamPart.Rule rule = new AdamPart.Rule(1e-6, 0.9, 0.99, 1e-8, true);
        Optional<Tensor> rounded = dtype == DType.FLOAT32
                ? Optional.empty()
                : Optional.of(normal(VOCABULARY, WIDTH));
        AdamPart part = new AdamPart(state.get(0), gradient, state.get(1), state.get(2), Optional.empty(), 5, rounded,
                0.01);
        Kernels kernels = Kernels.of(BenchDevice.HERE);
        time("AdamW, 28 M numbers", () -> kernels.adamW(List.of(part), rule, 1));
        time("gradient norm, 28 M numbers", () -> kernels.sumOfSquares(List.of(gradient)));
    }

    private interface Layer {
        Tensor of(Tape tape, Tensor x);
    }

    private static void bothWays(Tensor x, Layer layer) {
        Tape tape = Tape.gradients();
        Tensor out = layer.of(tape, tape.track(x));
        tape.backward(out, out);
    }

    private Tensor normal(long... shape) { return random.normal(1, DType.FLOAT32, BenchDevice.HERE, shape).to(dtype); }

    /** Measures a call in milliseconds: the median after a warm-up of the same length. */
    private static void time(String name, Runnable kernel) {
        double first = Arrays.stream(rounds(kernel, 20)).min().orElseThrow();
        int count = (int) Math.clamp(SECONDS * 1000 / first, 10, 5000);
        double[] times = Arrays.copyOfRange(rounds(kernel, 2 * count), count, 2 * count);
        Arrays.sort(times);
        System.out.println(name + "\t" + times[count / 2]);
    }

    private static double[] rounds(Runnable kernel, int count) {
        return IntStream.range(0, count).mapToDouble(i -> {
            long begun = System.nanoTime();
            try (Scope scope = Scope.open()) {
                kernel.run();
            }
            return (System.nanoTime() - begun) / 1e6;
        }).toArray();
    }
}
