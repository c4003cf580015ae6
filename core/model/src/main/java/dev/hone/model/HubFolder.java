package dev.hone.model;

import module java.base;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import dev.hone.tensor.safetensors.SafetensorsEntry;
import dev.hone.text.tokenizer.TokenizerFile;
import tools.jackson.core.json.JsonWriteFeature;
import tools.jackson.databind.SerializationFeature;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** Copies and writes the files of a model folder other than the weights. */
public final class HubFolder {
    private static final List<String> PROCESSOR = List.of("processor_config.json", "preprocessor_config.json",
            "video_preprocessor_config.json");
    private static final List<String> COMPANIONS = Stream.concat(Stream.of("tokenizer.json", "tokenizer_config.json",
            "special_tokens_map.json", "chat_template.jinja", "generation_config.json", "added_tokens.json",
            "vocab.json", "merges.txt", "vocab.txt", "rwkv_vocab_v20230424.txt", "tokenizer.model", "spiece.model"),
            PROCESSOR.stream()).toList();

    private HubFolder() {}

    /** Names of the tokenizer, processor, chat template and generation files that are copied with the weights. */
    public static List<String> companions() { return COMPANIONS; }

    /** The {@link #companions} that prepare images and sound for a multimodal model. */
    public static List<String> processorFiles() { return PROCESSOR; }

    /** The files with a folder's weights, if it has them only as {@code pytorch_model.bin} or as shards of it. */
    public static List<Path> pickledWeights(Path folder) {
        Path single = folder.resolve("pytorch_model.bin");
        Path index = folder.resolve("pytorch_model.bin.index.json");
        if (Stream.of("", ".index.json")
                .anyMatch(ending -> Files.exists(folder.resolve("model.safetensors" + ending)))) {
            return List.of();
        }
        if (Files.exists(single)) { return List.of(single); }
        if (!Files.exists(index)) { return List.of(); }
        List<String> shards = HubConfig.readFile(index).json().path("weight_map").valueStream()
                .map(name -> name.asString(""))
                .distinct().sorted().toList();
        if (shards.isEmpty() || !shards.stream().allMatch(name -> name.matches("\\w[\\w .-]*"))) {
            throw new ModelException(index + " has an invalid weight_map, expected names of files in the same folder:"
                    + " download or save the model again");
        }
        return shards.stream().map(folder::resolve).toList();
    }

    /** Copies the tokenizer, the chat template and the generation defaults of one model folder into another. */
    public static void copyCompanions(Path from, Path to) {
        create(to);
        COMPANIONS.forEach(name -> copy(from, to, name));
        TokenizerFile.convertSentencePiece(from, to);
    }

    /** Copies a file between folders without its permissions. Does nothing if the source has no such file. */
    public static void copy(Path from, Path to, String name) {
        Path source = from.resolve(name);
        Path target = to.resolve(name);
        try {
            if (!Files.isRegularFile(source) || Files.exists(target) && Files.isSameFile(source, target)) { return; }
            try (OutputStream out = Files.newOutputStream(target)) {
                Files.copy(source, out);
            }
        } catch (IOException e) {
            throw new ModelException("cannot copy " + source + " to " + to + ": " + e.getMessage(), e);
        }
    }

    /** Deletes a file, or a folder that contains only files. Does nothing if the path does not exist. */
    public static void remove(Path path) {
        try {
            if (Files.isDirectory(path)) {
                try (DirectoryStream<Path> files = Files.newDirectoryStream(path)) {
                    for (Path file : files) { Files.delete(file); }
                }
            }
            Files.deleteIfExists(path);
        } catch (IOException e) {
            throw new ModelException("cannot remove " + path + ": " + e.getMessage(), e);
        }
    }

    /** Creates a folder and its parents. */
    public static void create(Path folder) {
        try {
            Files.createDirectories(folder);
        } catch (IOException e) {
            throw new ModelException(
                    "cannot create " + folder + ": " + e + ". Choose a writable output folder", e);
        }
    }

    /** A tensor to write to a safetensors file. Its values are computed when the writer reaches it. */
    public static SafetensorsEntry entry(String name, DType dtype, long[] shape, Supplier<Tensor> values) {
        return new SafetensorsEntry(name, dtype, shape, reader -> {
            try (Scope scope = Scope.open(); Tensor host = values.get().hostCopy(dtype)) {
                reader.accept(host.memory());
            }
        });
    }

    /** Computes the values of a tensor to write. They belong to the open scope. */
    public static Tensor values(SafetensorsEntry entry) {
        Tensor values = Tensors.empty(entry.dtype(), Device.CPU, entry.shape());
        entry.source().lend(bytes -> values.memory().copyFrom(bytes));
        return values;
    }

    /** A separate class, because a mapper takes long to build and opening a model needs none. */
    private static final class Writer {
        static final JsonMapper JSON = JsonMapper.builder().enable(SerializationFeature.INDENT_OUTPUT)
                .disable(JsonWriteFeature.WRITE_NAN_AS_STRINGS).build();
    }

    /** The configuration as indented JSON in UTF-8. */
    public static byte[] json(ObjectNode json) {
        return (Writer.JSON.writeValueAsString(json) + "\n").getBytes(StandardCharsets.UTF_8);
    }

    public static void write(Path file, ObjectNode json) {
        try {
            Files.write(file, json(json));
        } catch (IOException e) {
            throw new ModelException("cannot write " + file + ": " + e.getMessage(), e);
        }
    }
}
