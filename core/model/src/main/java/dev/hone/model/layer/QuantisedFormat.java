package dev.hone.model.layer;

import module java.base;
import dev.hone.model.HubConfig;
import dev.hone.model.ModelException;
import tools.jackson.databind.JsonNode;

/**
 * The {@code quantization_config} of a folder. The names of the tensors tell which matrices are quantised.
 *
 * @param bits of a code, for the methods with integer codes
 */
public record QuantisedFormat(Method method, int bits, JsonNode config) {
    public static final String KEY = "quantization_config";

    /** The supported values of {@code quant_method}. */
    public enum Method {
        BITSANDBYTES,
        FP8,
        MXFP4,
        AWQ,
        GPTQ,
        COMPRESSED_TENSORS;

        @Override public String toString() { return name().toLowerCase(Locale.ROOT).replace('_', '-'); }
    }

    /**
     * The format of a model folder; empty if its weights are dense.
     *
     * @throws ModelException if the format is not supported
     */
    public static Optional<QuantisedFormat> of(Path folder) {
        Optional<QuantisedFormat> format = Files.isRegularFile(folder.resolve("config.json"))
                ? of(HubConfig.read(folder))
                : Optional.empty();
        if (format.isEmpty() && Files.isRegularFile(folder.resolve("hf_quant_config.json"))) {
            throw new ModelException(
                    folder.resolve("hf_quant_config.json") + " marks the quantisation modelopt of NVIDIA's Model"
                            + " Optimizer: expected dense weights or one of " + Arrays.toString(Method.values())
                            + ". Use another release of the model, such as the one in BF16");
        }
        return format;
    }

    /** As {@link #of(Path)}. */
    public static Optional<QuantisedFormat> of(HubConfig model) {
        JsonNode config = model.json().path(KEY);
        if (!config.isObject()) { return Optional.empty(); }
        String name = config.path("quant_method").asString(config.has("load_in_4bit") ? "bitsandbytes" : "missing");
        Method method = Stream.of(Method.values()).filter(known -> known.toString().equalsIgnoreCase(name)).findFirst()
                .orElseThrow(() -> model.wrong(KEY + ".quant_method", name, "one of " + Arrays.toString(Method.values())
                        + ": this quantisation is unknown. Use another release of the model"));
        Check check = new Check(model, config);
        int bits = switch (method) {
            case BITSANDBYTES -> check.bitsandbytes();
            case FP8 -> check.fp8();
            case MXFP4 -> 4;
            case AWQ -> check.awq();
            case GPTQ -> check.gptq();
            case COMPRESSED_TENSORS -> check.compressed();
        };
        return Optional.of(new QuantisedFormat(method, bits, config));
    }

    /** The bytes that a weight takes in memory, with its share of the scales. */
    public double bytesPerWeight() {
        int columns = switch (method) {
            case BITSANDBYTES, MXFP4 -> 64; // MXFP4 has half as many bytes for 32
            default -> block().map(size -> size[1]).orElseGet(this::group);
        };
        return bits / 8.0 + (columns == 0 ? 0 : (double) Float.BYTES / columns);
    }

    /** Tells from the configuration alone whether a matrix of the layers is quantised, by the name of its tensor. */
    public Predicate<String> matrices() {
        if (method == Method.MXFP4) { return name -> name.contains(".experts."); }
        List<Pattern> dense = Stream.of("modules_to_not_convert", "llm_int8_skip_modules", "ignore")
                .flatMap(key -> config.path(key).valueStream()).flatMap(entry -> modules(entry.asString("")).stream())
                .toList();
        return name -> dense.stream().noneMatch(modules -> modules.matcher(name.replaceFirst("\\.weight$", "")).find());
    }

    /** A list names modules by a part of their path, possibly with {@code *}, or by an expression after {@code re:}. */
    private static Optional<Pattern> modules(String entry) {
        if (!entry.startsWith("re:")) {
            String path = Pattern.quote(entry.replaceFirst("^(model\\.)?language_model\\.", ""));
            return Optional.of(Pattern.compile("(^|\\.)" + path.replace("*", "\\E.*\\Q") + "(\\.|$)"));
        }
        try {
            return Optional.of(Pattern.compile("^(?:" + entry.substring("re:".length()) + ")"));
        } catch (PatternSyntaxException onlyForPython) {
            return Optional.empty();
        }
    }

    /** The rows and columns that share a scale, if the scales belong to blocks. */
    Optional<int[]> block() {
        return Stream.concat(Stream.of(config.path("weight_block_size")),
                config.path("config_groups").valueStream().map(group -> group.path("weights").path("block_structure")))
                .filter(size -> size.path(0).asInt(0) > 0 && size.path(1).asInt(0) > 0).findFirst()
                .map(size -> new int[]{size.get(0).asInt(), size.get(1).asInt()});
    }

    /** The columns that share a scale; 0 if the configuration has no single such number. */
    int group() {
        List<Integer> sizes = Stream.concat(Stream.of(config),
                config.path("config_groups").valueStream().map(group -> group.path("weights")))
                .map(weights -> weights.path("group_size").asInt(0)).filter(size -> size > 0).distinct().toList();
        return sizes.size() == 1 ? sizes.getFirst() : 0;
    }

    /** Whether GPTQ's zeros are stored minus 1, as in its first format. */
    boolean lowersZeros() {
        return !config.path("checkpoint_format").asString(config.path("format").asString("gptq")).equals("gptq_v2");
    }

    /** Refuses the variants of a method that have another layout. Each method returns the bits of a code. */
    private record Check(HubConfig model, JsonNode config) {
        private void require(String key, String... expected) {
            JsonNode found = config.path(key);
            if (!found.isMissingNode() && !found.isNull()
                    && Stream.of(expected).noneMatch(found.asString("")::equalsIgnoreCase)) {
                throw refused(key, found, String.join(" or ", expected));
            }
        }

        private ModelException refused(String key, Object found, String expected) {
            return model.wrong(KEY + "." + key, found,
                    expected + ": this variant of the quantisation is not supported. Use another release of the model");
        }

        int bitsandbytes() {
            require("load_in_4bit", "true");
            return 4;
        }

        int fp8() {
            require("fmt", "e4m3");
            return 8;
        }

        int awq() {
            require("bits", "4");
            require("version", "gemm");
            require("format", "gemm");
            return 4;
        }

        int gptq() {
            require("bits", "4", "8");
            require("checkpoint_format", "gptq", "gptq_v2");
            require("pack_dtype", "int32");
            return config.path("bits").asInt(4);
        }

        int compressed() {
            require("format", "pack-quantized", "int-quantized", "float-quantized", "naive-quantized",
                    "nvfp4-pack-quantized", "mxfp4-pack-quantized", "mixed-precision");
            if (!config.path("transform_config").isEmpty()) { throw refused("transform_config", "set", "none"); }
            List<Integer> bits = config.path("config_groups").valueStream()
                    .map(group -> group.path("weights").path("num_bits").asInt(4)).distinct().toList();
            if (!List.of(4, 8).containsAll(bits)) { throw refused("config_groups.weights.num_bits", bits, "4 or 8"); }
            return bits.isEmpty() ? 4 : bits.getFirst();
        }
    }
}
