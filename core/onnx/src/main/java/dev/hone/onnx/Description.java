package dev.hone.onnx;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import dev.hone.decision.DecisionRule;
import dev.hone.decision.ReasoningFilter;
import dev.hone.decision.RowLayout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/**
 * The content of {@link RowLayout#FILE}.
 *
 * @param outputs the name of each score
 * @param pairs whether a classifier was trained on pairs of texts
 * @param replacesBlank whether a blank text is read as a full stop
 */
record Description(boolean classifier, List<String> outputs, DecisionRule rule, boolean pairs, boolean replacesBlank,
        RowLayout layout) {
    static Description read(Path folder) {
        Path file = folder.resolve(RowLayout.FILE);
        if (!Files.isRegularFile(file)) {
            throw new OnnxException(file + " does not exist: expected a folder of hone export --type onnx");
        }
        try {
            Keys keys = new Keys(JsonParser.parseString(Files.readString(file)).getAsJsonObject());
            if (keys.get("format").getAsInt() > RowLayout.FORMAT) {
                throw new OnnxException(file + " has the format " + keys.get("format") + ", expected at most "
                        + RowLayout.FORMAT + ": update hone-onnx");
            }
            return of(keys);
        } catch (IOException | JsonParseException | IllegalStateException | UnsupportedOperationException
                | NumberFormatException e) {
            throw OnnxException.unreadable(file, e);
        }
    }

    private static Description of(Keys keys) {
        RowLayout layout = new RowLayout(
                new RowLayout.Marks(keys.ids("begin_ids"), keys.ids("middle_ids"), keys.ids("end_ids")),
                new RowLayout.Frame(keys.text("text_before"), keys.text("text_between"), keys.text("text_after"),
                        keys.flag("strip"), keys.flag("whole_text")),
                keys.text("prefix"), keys.text("separator"), keys.flag("lower_case"), keys.get("max_length").getAsInt(),
                keys.flag("classifier"), reasoning(keys));
        DecisionRule rule = new DecisionRule(keys.flag("multi_label"), keys.get("threshold").getAsDouble(),
                keys.get("slope").getAsDouble());
        return new Description(keys.flag("classifier"), keys.list("outputs").map(JsonElement::getAsString).toList(),
                rule,
                keys.flag("pairs"), keys.flag("replace_blank"), layout);
    }

    /** Classifiers and earlier exports have no tags. */
    private static ReasoningFilter reasoning(Keys keys) {
        if (!keys.json().has("reasoning_tags")) { return ReasoningFilter.NONE; }
        return new ReasoningFilter(keys.list("reasoning_tags")
                .map(pair -> StreamSupport.stream(pair.getAsJsonArray().spliterator(), false)
                        .map(JsonElement::getAsString).toList())
                .toList(),
                keys.flag("keep_reasoning"));
    }

    private record Keys(JsonObject json) {
        JsonElement get(String key) {
            if (!json.has(key)) { throw new JsonParseException("the key " + key + " is missing"); }
            return json.get(key);
        }

        String text(String key) { return get(key).getAsString(); }

        boolean flag(String key) { return get(key).getAsBoolean(); }

        Stream<JsonElement> list(String key) {
            return StreamSupport.stream(get(key).getAsJsonArray().spliterator(), false);
        }

        int[] ids(String key) { return list(key).mapToInt(JsonElement::getAsInt).toArray(); }
    }
}
