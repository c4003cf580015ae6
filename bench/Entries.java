import dev.hone.Hone;
import dev.hone.rollout.chat.ChatRequest;
import dev.hone.rollout.chat.ReplyOptions;

/**
 * The Java entries in commands.py. The arguments are classify, answer or sft, a model, a file of rows, and the folder of
 * a run. The first two read a text from each line of the input.
 */
void main(String[] args) {
    List<String> texts = Stream.generate(IO::readln).takeWhile(Objects::nonNull).toList();
    switch (args[0]) {
        case "classify" -> {
            try (var classifier = Hone.classifier(args[1])) {
                texts.forEach(text -> IO.println(classifier.answer(text)));
            }
        }
        case "answer" -> {
            try (var model = Hone.open(args[1])) {
                ReplyOptions brief = ReplyOptions.DEFAULT.withTemperature(0).withMaxTokens(32);
                model.answers(texts.stream().map(text -> ChatRequest.of(text).with(brief)).toList())
                        .forEach(IO::println);
            }
        }
        default -> Hone.sft(args[1]).data(Path.of(args[2])).out(Path.of(args[3])).with("train_mode", "lora")
                .with("lora_r", 32).with("lora_dropout", 0).with("per_device_train_batch_size", 8)
                .with("num_train_epochs", 1).with("verdict", false).with("eval_strategy", "no").run();
    }
}
