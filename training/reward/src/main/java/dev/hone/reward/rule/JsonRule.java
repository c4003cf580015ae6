package dev.hone.reward.rule;

import module java.base;
import com.networknt.schema.OutputFormat;
import com.networknt.schema.Schema;
import dev.hone.config.ConfigException;
import dev.hone.config.HoneException;
import dev.hone.config.Problem;
import dev.hone.config.Setting;
import dev.hone.config.SettingGroup;
import dev.hone.reward.RewardFunction;
import dev.hone.reward.RewardSpec;
import dev.hone.reward.Score;
import tools.jackson.core.JacksonException;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** 1 if the completion is valid JSON and fits the schema, if there is one; otherwise 0. */
@SettingGroup("json")
public record JsonRule(
        @Setting(doc = "File with a JSON schema. Default: any valid JSON.")
        Optional<Path> schema,
        @Setting(value = "true", doc = "Also accept JSON in a single block between ``` and ```.")
        boolean fenced) implements RewardSpec {
    private static final Pattern FENCE = Pattern.compile("```(?:json)?[ \\t]*\\n(.*)\\n```", Pattern.DOTALL);
    private static final JsonMapper JSON = JsonMapper.builder().enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
            .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS).build();

    @Override public RewardFunction open() {
        Optional<Schema> check = schema.map(JsonRule::read);
        boolean unwrap = fenced;
        return input -> Score.of(accepts(unwrap ? withoutFence(input.answer()) : input.answer(), check));
    }

    private static String withoutFence(String text) {
        Matcher fence = FENCE.matcher(text.strip());
        return fence.matches() ? fence.group(1) : text;
    }

    private static boolean accepts(String text, Optional<Schema> check) {
        try {
            JsonNode node = JSON.readTree(text);
            return !node.isMissingNode()
                    && check.map(schema -> schema.validate(node, OutputFormat.BOOLEAN)).orElse(true);
        } catch (JacksonException notJson) {
            return false;
        }
    }

    private static Schema read(Path file) {
        try {
            return SchemaFile.load(JSON.readTree(Files.readString(file)), file.toString());
        } catch (IOException | JacksonException e) {
            throw new ConfigException(new Problem("schema", file.toString(), "a readable file with a JSON schema", "",
                    String.valueOf(e.getMessage())));
        } catch (LinkageError other) { // Spring AI 1.1 brings version 2
            throw new HoneException("the class path has an older com.networknt:json-schema-validator, expected 3.0 or"
                    + " newer for a reward with a schema: train with the hone command, or set this version in your build",
                    other);
        }
    }
}
