package dev.hone.model.gguf;

import module java.base;
import dev.hone.model.GgufArchitecture;
import dev.hone.model.HubConfig;
import dev.hone.model.HubFolder;
import dev.hone.model.ModelException;
import dev.hone.model.ModelSpec;
import dev.hone.model.family.Families;
import dev.hone.model.family.GgufNames;
import dev.hone.model.family.StoredNames;
import dev.hone.tensor.DType;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensors;
import dev.hone.tensor.gguf.GgmlType;
import dev.hone.tensor.gguf.GgufWriter;
import dev.hone.tensor.safetensors.SafetensorsEntry;
import tools.jackson.databind.node.ObjectNode;

/** The keys and tensors of a language model's GGUF file. Values are computed one matrix at a time, while writing. */
public final class TextFile {
    private final HubConfig config;
    private final GgufArchitecture architecture;
    private final ModelSpec spec;
    private final ObjectNode keys;
    /** By GGUF name: one tensor of the model, or one of each expert. */
    private final Map<String, List<SafetensorsEntry>> parts = new LinkedHashMap<>();
    private final Map<String, long[]> shapes = new HashMap<>();

    /**
     * @param tensors in float32, with the experts of a layer in their order
     * @throws ModelException if the file would describe another computation
     */
    public TextFile(HubConfig config, GgufArchitecture ofFamily, List<SafetensorsEntry> tensors) {
        this.config = config;
        this.spec = Families.decoder(config).spec().apply(config);
        this.architecture = ofFamily.simplest(spec);
        this.keys = architecture.keys(spec);
        Map<String, List<Double>> factors = new TreeMap<>(GgufArchitecture.factors(spec));
        factors.forEach((name, values) -> parts.put(name,
                List.of(HubFolder.entry(name, DType.FLOAT32, new long[]{values.size()}, () -> Tensors.of(values)))));
        GgufNames names = new GgufNames(config);
        for (SafetensorsEntry tensor : tensors.stream().flatMap(this::withSeparateGate).toList()) {
            if (StoredNames.isOtherPart(tensor.name())) { continue; }
            String name = names.inFile(tensor.name()).orElseThrow(() -> new ModelException(tensor.name()
                    + " cannot be stored in a GGUF file: expected the tensors of a plain " + config.modelType()));
            parts.computeIfAbsent(name, any -> new ArrayList<>()).add(tensor);
        }
        parts.forEach((name, all) -> {
            long[] shape = GgufArchitecture.shapeInFile(all.getFirst().name(), all.getFirst().shape(), config);
            LongStream experts = names.isStacked(name) ? LongStream.of(all.size()) : LongStream.empty();
            shapes.put(name, LongStream.concat(experts, LongStream.of(shape)).toArray());
        });
        HubConfig read = HubConfig
                .parse(architecture.config(keys, shapes, name -> factors.getOrDefault(name, List.of())).toString());
        SpecComparison.requireSame(spec, Families.decoder(read).spec().apply(read));
        if (architecture.has(GgufArchitecture.Trait.SEPARATE_HEAD)) {
            parts.putIfAbsent(TypeMix.HEAD, Objects.requireNonNull(parts.get(TypeMix.WORDS)));
            shapes.putIfAbsent(TypeMix.HEAD, Objects.requireNonNull(shapes.get(TypeMix.WORDS)));
        }
    }

    private Stream<SafetensorsEntry> withSeparateGate(SafetensorsEntry tensor) {
        List<String> names = GgufNames.separated(tensor.name());
        if (names.size() == 1 || architecture.has(GgufArchitecture.Trait.JOINT_EXPERTS)) { return Stream.of(tensor); }
        return Stream.of(rows(tensor, names.getFirst(), 0, 2), rows(tensor, names.getLast(), 1, 2));
    }

    /** One of several equal ranges of a tensor's rows. */
    static SafetensorsEntry rows(SafetensorsEntry tensor, String name, int index, int ranges) {
        long[] shape = tensor.shape().clone();
        shape[0] /= ranges;
        long bytes = tensor.bytes() / ranges;
        return new SafetensorsEntry(name, tensor.dtype(), shape,
                reader -> tensor.source().lend(memory -> reader.accept(memory.asSlice(index * bytes, bytes))));
    }

    public ModelSpec spec() { return spec; }

    /** The keys to write, to which the caller adds. Those of the architecture come first, for quick readers. */
    public ObjectNode keys() { return keys; }

    public void write(Path file, TypeMix mix) {
        Map<String, GgmlType> types = mix.types(shapes, spec);
        List<GgufWriter.Entry> entries = new ArrayList<>();
        for (Map.Entry<String, List<SafetensorsEntry>> tensor : parts.entrySet()) {
            String name = tensor.getKey();
            entries.add(new GgufWriter.Entry(Objects.requireNonNull(types.get(name)),
                    new SafetensorsEntry(name, DType.FLOAT32, Objects.requireNonNull(shapes.get(name)),
                            reader -> lend(tensor.getValue(), reader))));
        }
        GgufWriter.write(file, keys, entries);
    }

    private void lend(List<SafetensorsEntry> tensors, Consumer<MemorySegment> reader) {
        for (SafetensorsEntry tensor : tensors) {
            tensor.source().lend(memory -> {
                try (Scope scope = Scope.open()) {
                    reader.accept(architecture
                            .toFile(tensor.name(), Tensors.view(memory, DType.FLOAT32, tensor.shape()), config)
                            .memory());
                }
            });
        }
    }
}
