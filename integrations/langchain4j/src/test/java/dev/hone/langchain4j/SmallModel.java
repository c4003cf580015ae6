package dev.hone.langchain4j;

import module java.base;
import dev.hone.model.hub.Models;
import dev.hone.rollout.chat.ChatRequest;
import dev.hone.rollout.chat.LocalModel;
import dev.hone.rollout.chat.ReplyOptions;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.testkit.Golden;
import dev.hone.text.Message;

/** A model of 25,000 numbers, whose words mean nothing. */
final class SmallModel {
    private SmallModel() {}

    /** @param folder gets the model, with room for longer texts */
    static LocalModel open(Path folder) throws IOException {
        try (Stream<Path> files = Files.list(Golden.path("runs", "init"))) {
            for (Path file : files.toList()) { Files.copy(file, folder.resolve(file.getFileName().toString())); }
        }
        Path config = folder.resolve("config.json");
        Files.writeString(config, Files.readString(config).replaceAll("(\"max_position_embeddings\": )\\d+", "$12048"));
        LocalModel model = LocalModel.open(folder, () -> Models.decoder(folder, DType.FLOAT32, Device.CPU), "chatml",
                16);
        model.answer(new ChatRequest(List.of(Message.user("Hi")), ReplyOptions.DEFAULT.withMaxTokens(1))); // makes some tables
        model.freeMemory();
        return model;
    }
}
