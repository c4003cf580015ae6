package dev.hone.train.run;

import module java.base;
import dev.hone.stored.StoredRun;
import dev.hone.tensor.collective.Collective;
import dev.hone.text.data.file.JsonText;
import dev.hone.text.data.file.StoredSchemas;
import dev.hone.text.data.guess.RowCache;
import dev.hone.text.template.ChatTemplate;
import dev.hone.train.checkpoint.Checkpoint;
import dev.hone.train.checkpoint.EarlierRun;
import dev.hone.train.data.SplitRule;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;

/**
 * What turns a run's data into rows, apart from the settings. A resumed run keeps it, because its rows must not change.
 *
 * @param began the date and time for chat templates
 */
record RunRules(OffsetDateTime began, SplitRule split, StoredSchemas schemas) {
    /** @throws dev.hone.train.checkpoint.CheckpointException if a newer version has written one of the checkpoints */
    static RunRules of(EarlierRun earlier) {
        earlier.checkpoints().forEach(Checkpoint::requireNotNewer);
        JsonNode identity = StoredRun.identity(earlier).map(JsonNode.class::cast).orElse(MissingNode.getInstance());
        return new RunRules(
                identity.path("date").stringValueOpt().map(OffsetDateTime::parse).orElseGet(OffsetDateTime::now),
                StoredRun.split(identity.path("data").path(SplitRule.KEY).asString("")),
                new StoredSchemas(identity.path("data").path(StoredSchemas.KEY)));
    }

    /** Adds the name of the split, and the schemas of the files, to the data settings that a checkpoint stores. */
    Map<String, Object> addedTo(Map<String, Object> data) {
        Map<String, Object> all = new LinkedHashMap<>(data);
        all.put(SplitRule.KEY, split.name());
        all.put(StoredSchemas.KEY, JsonText.plain(schemas.json()));
        return all;
    }

    /** The rules of the first rank. */
    RunRules among(Collective ranks) {
        byte[] own = (began + " " + split.name() + " " + schemas.earlier()).getBytes(StandardCharsets.UTF_8);
        String[] parts = new String(ranks.gather(own).getFirst(), StandardCharsets.UTF_8).split(" ", 3);
        return new RunRules(OffsetDateTime.parse(parts[0]), StoredRun.split(parts[1]),
                new StoredSchemas(JsonText.MAPPER.readTree(parts[2])));
    }

    <T> T during(Supplier<T> work) {
        return ChatTemplate.at(Clock.fixed(began.toInstant(), began.getOffset()),
                () -> split.during(() -> RowCache.withSchemas(schemas, work)));
    }
}
