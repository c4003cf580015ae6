import dev.hone.*;
import tools.jackson.databind.json.JsonMapper;

record Request(String text, Call call) {}

/** Arguments: the model, a folder with train.jsonl and test.jsonl, and the folder of the run. */
void main(String[] args) throws IOException {
    var train = Files.lines(Path.of(args[1], "train.jsonl")).limit(2000).map(this::request);
    var test = Files.readAllLines(Path.of(args[1], "test.jsonl")).stream().map(this::request).toList();
    Trained tuned = Hone.train(args[0]).examples(train, Request::text, Request::call)
            .epochs(1).batchSize(8).learningRate(3e-4).warmupSteps(12).out(Path.of(args[2])).run();
    IO.println(Hone.evaluate(tuned).examples(test, Request::text, Request::call).results());
    try (var model = Hone.open(tuned)) {
        IO.println(model.answer("Will it snow in Oslo tomorrow?", Call.class));
    }
}

/** Reads a row whose completion has a name and arguments in snake_case. */
Request request(String line) {
    var row = JsonMapper.shared().readTree(line);
    var call = JsonMapper.shared().readTree(row.get("completion").asString());
    var fields = JsonMapper.shared().createObjectNode().set("type", call.get("name"));
    call.get("arguments").forEachEntry((name, value) -> fields.set(
            Pattern.compile("_(.)").matcher(name).replaceAll(next -> next.group(1).toUpperCase(Locale.ROOT)), value));
    return new Request(row.get("prompt").asString(), Completion.of(fields.toString()).as(Call.class).orElseThrow());
}
