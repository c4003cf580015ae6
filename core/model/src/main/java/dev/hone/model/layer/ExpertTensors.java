package dev.hone.model.layer;

import module java.base;
import dev.hone.model.HubFolder;
import dev.hone.model.family.ExpertLayout;
import dev.hone.model.layer.DerivedTensors.Derived;
import dev.hone.tensor.Device;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import dev.hone.tensor.quantised.BlockMatrix;
import dev.hone.tensor.quantised.GroupedMatrix;
import dev.hone.tensor.quantised.QuantisedMatrix;
import dev.hone.tensor.safetensors.SafetensorsEntry;
import dev.hone.tensor.safetensors.TensorInfo;

/** Converts between the experts of a model in memory and their tensors in files, see {@link ExpertLayout}. */
public final class ExpertTensors {
    private static final Pattern STACKED = Pattern.compile(
            "(.*\\.)(?:experts\\.(gate_up_proj|up_proj|down_proj)(_bias)?|(?<=moe\\.)(input|output)_linear\\.weight)");
    private static final Pattern GATE = Pattern
            .compile("(.*\\.(?:experts\\.\\d+|shared_mlp)\\.)gate_proj(\\.weight|\\.bias)");
    private static final Pattern PER_EXPERT = Pattern
            .compile("(.*\\.)experts\\.\\d+\\.(gate_up_proj|down_proj)\\.(weight|bias)");

    private ExpertTensors() {}

    /** The tensors of files with the names that the experts have in memory. Both layouts of files are accepted. */
    public static StoredTensors byExpert(StoredTensors stored, ExpertLayout layout) {
        DerivedTensors all = new DerivedTensors(stored);
        for (String name : stored.names()) {
            Matcher stacked = STACKED.matcher(name);
            Matcher gate = GATE.matcher(name);
            if (stacked.matches() && stored.info(name).shape().length == (stacked.group(3) == null ? 3 : 2)) {
                split(all, stored, stacked, layout);
            } else if (layout != ExpertLayout.SEPARATE && gate.matches()) {
                join(all, stored, gate.group(1), gate.group(2));
            }
        }
        return all;
    }

    private static void split(DerivedTensors all, StoredTensors stored, Matcher stacked, ExpertLayout layout) {
        String name = stacked.group();
        String projection = stacked.group(2) != null
                ? stacked.group(2)
                : stacked.group(4).equals("input") ? ExpertLayout.GATE_UP : ExpertLayout.DOWN;
        String ending = stacked.group(3) == null ? ".weight" : ".bias";
        TensorInfo info = stored.info(name);
        long[] shape = swapped(Arrays.copyOfRange(info.shape(), 1, info.shape().length), layout);
        boolean halves = projection.equals(ExpertLayout.GATE_UP) && layout == ExpertLayout.SEPARATE;
        if (halves) { shape[0] /= 2; }
        for (int expert = 0; expert < info.shape()[0]; expert++) {
            int index = expert;
            String prefix = stacked.group(1) + "experts." + expert + ".";
            List<String> parts = halves ? List.of("gate_proj", "up_proj") : List.of(projection);
            for (String part : parts) {
                long first = parts.indexOf(part) * shape[0];
                all.put(prefix + part + ending, new Derived(info.dtype(), shape, List.of(name),
                        () -> inMemory(stored.read(name).select(0, index), projection, layout)
                                .narrow(0, first, shape[0])));
            }
        }
    }

    private static long[] swapped(long[] shape, ExpertLayout layout) {
        return layout == ExpertLayout.TRANSPOSED && shape.length == 2 ? new long[]{shape[1], shape[0]} : shape;
    }

    private static Tensor inMemory(Tensor stored, String projection, ExpertLayout layout) {
        if (layout != ExpertLayout.TRANSPOSED) { return stored; }
        return projection.equals(ExpertLayout.GATE_UP) ? ExpertLayout.gateFirst(stored.t()) : stored.t();
    }

    private static Tensor inFile(Tensor weight, String projection, ExpertLayout layout) {
        if (layout != ExpertLayout.TRANSPOSED) { return weight; }
        return (projection.equals(ExpertLayout.GATE_UP) ? ExpertLayout.alternating(weight) : weight).t();
    }

    private static void join(DerivedTensors all, StoredTensors stored, String prefix, String ending) {
        String gate = prefix + "gate_proj" + ending;
        String up = prefix + "up_proj" + ending;
        long[] shape = stored.info(gate).shape();
        if (shape.length == 0 || !stored.contains(up) || !Arrays.equals(shape, stored.info(up).shape())) { return; }
        shape[0] *= 2;
        String joint = prefix.endsWith(".shared_mlp.") ? "input_linear" : ExpertLayout.GATE_UP; // Granite's name
        all.put(prefix + joint + ending, new Derived(stored.info(gate).dtype(), shape,
                List.of(gate, up), () -> Tensors.cat(List.of(stored.read(gate), stored.read(up)), 0),
                device -> joinedCodes(stored.blocks(gate, device), stored.blocks(up, device))));
    }

    private static Optional<QuantisedMatrix> joinedCodes(Optional<QuantisedMatrix> gate, Optional<QuantisedMatrix> up) {
        try (QuantisedMatrix first = gate.orElse(null); QuantisedMatrix second = up.orElse(null)) {
            if (first instanceof BlockMatrix above && second instanceof BlockMatrix below
                    && above.type() == below.type()) {
                return Optional.of(new BlockMatrix(above.type(),
                        Scope.owned(() -> Tensors.cat(List.of(above.codes(), below.codes()), 0))));
            }
            return first instanceof GroupedMatrix above && second instanceof GroupedMatrix below
                    ? above.above(below).map(QuantisedMatrix.class::cast)
                    : Optional.empty();
        }
    }

    /**
     * Replaces the tensors of single experts, in their order, with those that the family's files have. Tensors with a
     * separate gate come from a file and stay as they are.
     */
    public static List<SafetensorsEntry> stacked(List<SafetensorsEntry> entries, ExpertLayout layout) {
        if (layout == ExpertLayout.SEPARATE
                || entries.stream().anyMatch(entry -> GATE.matcher(entry.name()).matches())) {
            return entries;
        }
        List<SafetensorsEntry> all = new ArrayList<>();
        Map<String, List<SafetensorsEntry>> stacks = new LinkedHashMap<>();
        for (SafetensorsEntry entry : entries) {
            Matcher perExpert = PER_EXPERT.matcher(entry.name());
            if (perExpert.matches()) {
                String name = perExpert.group(1) + layout.stacked(perExpert.group(2))
                        + (perExpert.group(3).equals("bias") ? "_bias" : "");
                stacks.computeIfAbsent(name, any -> new ArrayList<>()).add(entry);
            } else {
                all.add(entry);
            }
        }
        stacks.forEach((name, experts) -> all.add(stack(name, experts, layout)));
        return all;
    }

    private static SafetensorsEntry stack(String name, List<SafetensorsEntry> experts, ExpertLayout layout) {
        SafetensorsEntry first = experts.getFirst();
        String projection = first.name().contains(ExpertLayout.GATE_UP) ? ExpertLayout.GATE_UP : ExpertLayout.DOWN;
        long[] shape = LongStream.concat(LongStream.of(experts.size()), LongStream.of(swapped(first.shape(), layout)))
                .toArray();
        return HubFolder.entry(name, first.dtype(), shape, () -> {
            Tensor whole = Tensors.empty(first.dtype(), Device.CPU, shape);
            for (int expert = 0; expert < experts.size(); expert++) {
                try (Scope scope = Scope.open()) {
                    whole.select(0, expert).copyFrom(inFile(HubFolder.values(experts.get(expert)), projection, layout));
                }
            }
            return whole;
        });
    }
}
