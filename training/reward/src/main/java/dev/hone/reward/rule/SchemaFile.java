package dev.hone.reward.rule;

import module java.base;
import com.networknt.schema.Schema;
import com.networknt.schema.SchemaException;
import com.networknt.schema.SchemaLocation;
import com.networknt.schema.SchemaRegistry;
import com.networknt.schema.SchemaRegistryConfig;
import com.networknt.schema.SpecificationVersion;
import com.networknt.schema.dialect.DefaultDialectRegistry;
import com.networknt.schema.dialect.Dialect;
import com.networknt.schema.dialect.DialectRegistry;
import com.networknt.schema.keyword.AnnotationKeyword;
import com.networknt.schema.path.PathType;
import com.networknt.schema.regex.RegularExpression;
import dev.hone.config.ConfigException;
import dev.hone.config.Problem;
import dev.hone.reward.InterruptibleText;
import tools.jackson.databind.JsonNode;

/** Loads a JSON schema for the validator. Loading and validating read no other file and no address. */
final class SchemaFile {
    private static final SpecificationVersion DEFAULT = SpecificationVersion.DRAFT_2020_12;
    /** Keywords of OpenAPI and of older drafts that do not restrict values. */
    private static final Pattern NOTES = Pattern.compile("x-.*|definitions|\\$defs|discriminator|example");
    private static final SchemaRegistryConfig CONFIG = SchemaRegistryConfig.builder().formatAssertionsEnabled(true)
            .locale(Locale.ENGLISH).pathType(PathType.JSON_PATH).regularExpressionFactory(SchemaFile::pattern).build();

    private SchemaFile() {}

    /** @throws ConfigException with all invalid values, or else with all unknown keywords, which are often misspelt */
    static Schema load(JsonNode schema, String where) {
        Set<String> unknown = new ConcurrentSkipListSet<>();
        try {
            String draft = SpecificationVersion.fromSchemaNode(schema).orElse(DEFAULT).getDialectId();
            Map<String, Problem> problems = new TreeMap<>();
            for (var error : registry(new DefaultDialectRegistry()).getSchema(SchemaLocation.of(draft))
                    .validate(schema)) {
                String at = "schema" + error.getInstanceLocation().toString().substring(1);
                problems.putIfAbsent(at, new Problem(at, String.valueOf(error.getInstanceNode()),
                        "a valid value of JSON Schema", where, error.getMessage()));
            }
            if (!problems.isEmpty()) { throw new ConfigException(List.copyOf(problems.values())); }
            Schema loaded = registry(noting(unknown)).getSchema(schema);
            loaded.initializeValidators();
            List<Problem> keywords = unknown.stream().filter(NOTES.asMatchPredicate().negate()).map(name -> new Problem(
                    "schema", "the unknown keyword " + name, "a keyword of JSON Schema", where, "Remove it.")).toList();
            if (!keywords.isEmpty()) { throw new ConfigException(keywords); }
            return loaded;
        } catch (SchemaException | PatternSyntaxException invalid) {
            throw new ConfigException(new Problem("schema", String.valueOf(invalid.getMessage()),
                    "valid patterns, and references only within the file", where, ""));
        }
    }

    /** The drafts themselves are in the validator's jar. */
    private static SchemaRegistry registry(DialectRegistry dialects) {
        return SchemaRegistry.builder().defaultDialectId(DEFAULT.getDialectId()).dialectRegistry(dialects)
                .schemaRegistryConfig(CONFIG).schemaLoader(loader -> loader.fetchRemoteResources(false)
                        .allow(address -> address.toString().matches("https?://json-schema\\.org/draft.*")))
                .build();
    }

    private static DialectRegistry noting(Set<String> unknown) {
        DialectRegistry drafts = new DefaultDialectRegistry();
        return (id, registry) -> Dialect.builder(drafts.getDialect(id, registry)).unknownKeywordFactory((name, _) -> {
            unknown.add(name);
            return new AnnotationKeyword(name);
        }).build();
    }

    /** Some patterns take exponential time, so {@code reward_timeout} must be able to stop them. */
    private static RegularExpression pattern(String text) {
        Pattern pattern = Pattern.compile(text);
        return value -> pattern.matcher(new InterruptibleText(value)).find();
    }
}
