package dev.hone.model.hub;

import dev.hone.model.AdapterFolder;
import dev.hone.model.HubConfig;
import dev.hone.model.HubFolder;
import dev.hone.model.TrainingRecord;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import dev.hone.tensor.safetensors.SafetensorsEntry;
import dev.hone.tensor.safetensors.SafetensorsFile;
import dev.hone.tensor.safetensors.SafetensorsWriter;
import dev.hone.tensor.safetensors.TensorInfo;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import tools.jackson.databind.node.ObjectNode;

/** A weighted sum of LoRA adapters as one adapter. Its factors are theirs side by side, so its product is the sum of theirs. */
record AdapterSum(List<ModelAverage.Term> adapters) {
    private static final String DOWN = ".lora_A.weight";
    private static final String UP = ".lora_B.weight";

    /** Empty unless the terms are adapters with one rank and scale, on the same matrices of one base, or that base. */
    static Optional<AdapterSum> of(List<ModelAverage.Term> terms) {
        Path base = terms.getFirst().base().toAbsolutePath().normalize();
        List<ModelAverage.Term> adapters = terms.stream().filter(ModelAverage.Term::isAdapter).toList();
        boolean fit = !adapters.isEmpty()
                && terms.stream().allMatch(term -> term.base().toAbsolutePath().normalize().equals(base))
                && adapters.stream().allMatch(term -> isPlain(config(term)))
                && adapters.stream()
                        .map(term -> List.of(names(term), config(term).path("r").asInt(),
                                config(term).path("lora_alpha").asDouble(),
                                WeightFormat.trained(term.model())))
                        .distinct().count() == 1
                && names(adapters.getFirst()).stream().allMatch(name -> name.endsWith(DOWN) || name.endsWith(UP));
        return fit ? Optional.of(new AdapterSum(adapters)) : Optional.empty();
    }

    private static ObjectNode config(ModelAverage.Term term) {
        return HubConfig.readFile(term.model().resolve(AdapterFolder.CONFIG)).json().deepCopy();
    }

    /** PiSSA and its relatives also change the base. */
    private static boolean isPlain(ObjectNode config) {
        return config.path("peft_type").asString("").equals("LORA") && !config.path("use_rslora").asBoolean(false)
                && config.path("rank_pattern").isEmpty() && config.path("alpha_pattern").isEmpty()
                && config.path("init_lora_weights").asString("true").matches("true|false|gaussian");
    }

    private static Set<String> names(ModelAverage.Term term) {
        try (SafetensorsFile file = SafetensorsFile.open(term.model().resolve(AdapterFolder.WEIGHTS))) {
            return Set.copyOf(file.names());
        }
    }

    void write(Path out) {
        Path first = adapters.getFirst().model();
        List<SafetensorsFile> files = new ArrayList<>();
        try {
            adapters.forEach(term -> files.add(SafetensorsFile.open(term.model().resolve(AdapterFolder.WEIGHTS))));
            SafetensorsWriter.write(out.resolve(AdapterFolder.WEIGHTS),
                    files.getFirst().names().stream().map(name -> joined(files, name)).toList());
        } finally {
            files.forEach(SafetensorsFile::close);
        }
        HubFolder.copyCompanions(first, out);
        ObjectNode config = config(adapters.getFirst());
        int rank = config.path("r").asInt() * adapters.size();
        double alpha = config.path("lora_alpha").asDouble() * adapters.size();
        TrainingRecord record = TrainingRecord.read(first);
        ObjectNode settings = record.settings().json().deepCopy().put("lora_r", rank).put("lora_alpha",
                alpha);
        new TrainingRecord(HubConfig.of(settings, TrainingRecord.FILE), record.baseFingerprint()).write(out);
        HubFolder.write(out.resolve(AdapterFolder.CONFIG), config.put("r", rank).put("lora_alpha", alpha));
    }

    private SafetensorsEntry joined(List<SafetensorsFile> files, String name) {
        int axis = name.endsWith(UP) ? 1 : 0;
        long[] shape = files.getFirst().info(name).shape().clone();
        shape[axis] *= files.size();
        return HubFolder.entry(name, DType.FLOAT32, shape,
                () -> Tensors.cat(IntStream.range(0, files.size()).mapToObj(i -> {
                    TensorInfo info = files.get(i).info(name);
                    Tensor factor = Tensors.empty(info.dtype(), Device.CPU, info.shape());
                    factor.memory().copyFrom(files.get(i).data(name));
                    return factor.to(DType.FLOAT32).mul(axis == 1 ? adapters.get(i).weight() : 1);
                }).toList(), axis));
    }
}
