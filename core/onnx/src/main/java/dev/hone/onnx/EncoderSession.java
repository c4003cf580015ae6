package dev.hone.onnx;

import ai.djl.engine.EngineException;
import ai.djl.huggingface.tokenizers.HuggingFaceTokenizer;
import ai.djl.huggingface.tokenizers.jni.LibUtils;
import ai.onnxruntime.OnnxTensor;
import ai.onnxruntime.OrtEnvironment;
import ai.onnxruntime.OrtException;
import ai.onnxruntime.OrtSession;
import dev.hone.decision.KeptTexts;
import dev.hone.decision.RowLayout.Row;
import dev.hone.decision.TokenizerProperties;
import java.io.IOException;
import java.io.InputStream;
import java.nio.LongBuffer;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** The tokenizer and the graph of an export. Any thread can use it. */
final class EncoderSession implements AutoCloseable {
    /** The most tokens of a batch with its padding. A longer row gets its own batch. */
    private static final int BATCH_TOKENS = 1024;
    private static final Pattern UNPAIRED_SURROGATE = Pattern.compile("\\p{Cs}");

    private final Path folder;
    private final Description description;
    private final HuggingFaceTokenizer tokenizer;
    private final OrtSession session;
    /** Closing frees native memory, so it must wait for running calls. */
    private final ReadWriteLock use = new ReentrantReadWriteLock();
    private boolean closed;

    /** @param cut whether a part of a text was left out */
    record Scored(double[] scores, boolean cut) {}

    EncoderSession(Path folder, Description description, int threads) {
        if (threads < 0) { throw new IllegalArgumentException("threads is " + threads + ", expected 0 or more"); }
        this.folder = folder;
        this.description = description;
        OrtEnvironment environment = loadNativeCode();
        this.tokenizer = tokenizer(folder.resolve("tokenizer.json"));
        Path model = folder.resolve("model.onnx");
        try (OrtSession.SessionOptions options = new OrtSession.SessionOptions()) {
            environment.setTelemetry(false);
            int processors = Runtime.getRuntime().availableProcessors(); // ONNX Runtime ignores a container's limit
            options.setIntraOpNumThreads(threads == 0 ? processors : Math.min(threads, processors));
            this.session = model.getFileSystem() == FileSystems.getDefault() // native code cannot read from a jar
                    ? environment.createSession(model.toString(), options)
                    : environment.createSession(Files.readAllBytes(model), options);
        } catch (OrtException | IOException e) {
            tokenizer.close();
            throw OnnxException.unreadable(model, e);
        }
    }

    /** Comes before the files are read, so that they are not blamed for a fault of the machine. */
    private static OrtEnvironment loadNativeCode() {
        try {
            return TokenizerProperties.during(() -> {
                LibUtils.checkStatus();
                return OrtEnvironment.getEnvironment();
            });
        } catch (EngineException | LinkageError e) {
            throw OnnxException.notLoaded(e);
        }
    }

    private static HuggingFaceTokenizer tokenizer(Path file) {
        try (InputStream in = Files.newInputStream(file)) {
            return TokenizerProperties.during(
                    () -> HuggingFaceTokenizer.newInstance(in, Map.of("padding", "false", "truncation", "false")));
        } catch (Exception e) { // the binding throws the errors of the Rust library
            throw OnnxException.unreadable(file, e);
        }
    }

    /** @param first has an empty text for each single text */
    List<Scored> score(List<String> first, List<String> second) {
        if (first.size() != second.size()) {
            throw new IllegalArgumentException(
                    first.size() + " first texts and " + second.size() + " second ones: expected equally many");
        }
        use.readLock().lock();
        try {
            if (closed) { throw new IllegalStateException("the model is closed"); }
            return inBatches(IntStream.range(0, first.size()).mapToObj(i -> row(first.get(i), second.get(i))).toList());
        } catch (OrtException e) {
            throw new OnnxException("ONNX Runtime failed with the model in " + folder + ": " + e.getMessage(), e);
        } finally {
            use.readLock().unlock();
        }
    }

    private Row row(String first, String text) {
        Row row = description.layout().row(first, description.replacesBlank() ? KeptTexts.nonBlank(text) : text,
                this::encode);
        if (row.ids().length == 0) {
            throw new IllegalArgumentException("a text has no tokens, expected at least one");
        }
        return row;
    }

    private int[] encode(String text) {
        long[] ids = tokenizer.encode(UNPAIRED_SURROGATE.matcher(text).replaceAll("\uFFFD"), false, false).getIds();
        return Arrays.stream(ids).mapToInt(id -> (int) id).toArray();
    }

    /** Sorts the rows by length, so that batches have little padding. */
    private List<Scored> inBatches(List<Row> rows) throws OrtException {
        List<Integer> order = IntStream.range(0, rows.size()).boxed()
                .sorted(Comparator.comparingInt(i -> -rows.get(i).ids().length)).toList();
        Scored[] results = new Scored[rows.size()];
        for (int done = 0; done < order.size();) {
            int width = rows.get(order.get(done)).ids().length;
            int end = Math.min(order.size(), done + Math.max(1, BATCH_TOKENS / width));
            for (float[] logits : run(order.subList(done, end).stream().map(rows::get).toList(), width)) {
                int index = order.get(done++);
                results[index] = new Scored(checked(logits), rows.get(index).cut());
            }
        }
        return List.of(results);
    }

    private double[] checked(float[] logits) {
        double[] scores = IntStream.range(0, logits.length).mapToDouble(k -> logits[k]).toArray();
        if (scores.length != description.outputs().size() || !Arrays.stream(scores).allMatch(Double::isFinite)) {
            throw new OnnxException("the model in " + folder + " gives the scores " + Arrays.toString(logits)
                    + ", expected " + description.outputs().size() + " finite numbers: export it again");
        }
        return scores;
    }

    private float[][] run(List<Row> batch, int width) throws OrtException {
        long[] ids = new long[batch.size() * width];
        long[] mask = new long[ids.length];
        long[] types = new long[ids.length];
        for (int n = 0; n < batch.size(); n++) {
            Row row = batch.get(n);
            for (int t = 0; t < row.ids().length; t++) {
                ids[n * width + t] = row.ids()[t];
                mask[n * width + t] = 1;
                types[n * width + t] = t < row.second() ? 0 : 1;
            }
        }
        Map<String, OnnxTensor> inputs = new HashMap<>();
        try {
            for (var input : Map.of("input_ids", ids, "attention_mask", mask, "token_type_ids", types).entrySet()) {
                if (session.getInputNames().contains(input.getKey())) {
                    inputs.put(input.getKey(), OnnxTensor.createTensor(OrtEnvironment.getEnvironment(),
                            LongBuffer.wrap(input.getValue()), new long[]{batch.size(), width}));
                }
            }
            try (OrtSession.Result result = session.run(inputs)) {
                return (float[][]) result.get(0).getValue();
            }
        } finally {
            inputs.values().forEach(OnnxTensor::close);
        }
    }

    @Override public void close() {
        use.writeLock().lock();
        try {
            if (closed) { return; }
            closed = true;
            tokenizer.close();
            session.close();
        } catch (OrtException e) {
            throw new OnnxException("ONNX Runtime cannot close the model in " + folder + ": " + e.getMessage(), e);
        } finally {
            use.writeLock().unlock();
        }
    }
}
